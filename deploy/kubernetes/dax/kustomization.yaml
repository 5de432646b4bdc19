# Serves DAX clients on port 8111; see docs/how-to/dax.md. They connect to the pods' IP addresses.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
components:
  - ../components/dax
