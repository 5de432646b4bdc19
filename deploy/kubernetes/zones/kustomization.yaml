# Six nodes in the zones of their machines, of which there must be three or more. Needs Kubernetes 1.35.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
components:
  - ../components/zones
