# The other stretch nodes reach the node port through the load balancer, and authenticate with their certificates.
apiVersion: v1
kind: Service
metadata:
  name: dynacluster-region
spec:
  publishNotReadyAddresses: true # the nodes need each other to become ready
  ports:
    - { name: node, port: 8002, targetPort: node }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-regions
spec:
  ingress:
    - ports: [{ port: 8001 }, { port: 8002 }]
---
# A stretch node serves no applications.
apiVersion: v1
kind: Service
metadata:
  name: dynacluster
$patch: delete
