# Any two nodes may be the majority of some group.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dynacluster
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
