# The Service that applications connect to.
apiVersion: v1
kind: Service
metadata:
  name: dynacluster-cache
spec:
  selector: { app.kubernetes.io/name: dynacluster-cache }
  ports:
    - { name: dynamodb, port: 8000, targetPort: dynamodb }
    - { name: grpc, port: 8001, targetPort: grpc }
    - { name: dax, port: 8111, targetPort: dax }
---
# Gives each node a stable DNS name.
apiVersion: v1
kind: Service
metadata:
  name: dynacluster-cache-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: dynacluster-cache }
  ports:
    - { name: node, port: 8002, targetPort: node }
    - { name: metrics, port: 8003, targetPort: metrics }
