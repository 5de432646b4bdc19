# Nodes without data that cache reads for SDKs and DAX clients; see docs/how-to/cache.md. Apply it beside ../../base.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - network-policies.yaml
images:
  - name: dynacluster
    newTag: 0.1.0
