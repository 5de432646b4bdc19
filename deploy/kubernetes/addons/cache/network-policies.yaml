# The cache's nodes may reach the storage nodes' node port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-from-cache
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8002 }]
      from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: dynacluster-cache }
---
# The same rules as in ../../base, with the DAX port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-cache
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dynacluster-cache }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8002 }]
      from:
        - podSelector:
            matchExpressions: [{ key: app.kubernetes.io/name, operator: In, values: [dynacluster, dynacluster-cache] }]
    - ports: [{ port: 8000 }, { port: 8001 }, { port: 8111 }]
      from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: { dynacluster-client: "true" }
    - ports: [{ port: 8003 }]
      from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
