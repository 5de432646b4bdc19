# Without TLS, whoever reaches the node port can act as a node.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-nodes
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8002 }]
      from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: dynacluster }
---
# The pods of this namespace, and of those with the label.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-clients
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8000 }, { port: 8001 }]
      from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: { dynacluster-client: "true" }
---
# Metrics tell the names of tables.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynacluster-metrics
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8003 }]
      from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
