# Where other regions call. It must pass TCP through: they are known by their certificates.
apiVersion: v1
kind: Service
metadata:
  name: dynacluster-region
spec:
  type: LoadBalancer
  selector: { app.kubernetes.io/name: dynacluster }
  ports:
    - { name: grpc, port: 8001, targetPort: grpc }
---
# From anywhere, since a load balancer hides who calls; the Service's loadBalancerSourceRanges narrow it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-regions
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8001 }]
