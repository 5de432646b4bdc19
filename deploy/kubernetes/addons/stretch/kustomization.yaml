# This region's node of a stretch cluster, for strongly consistent tables. Apply it in each of the three regions, in a
# namespace of its own. See docs/how-to/strong-tables.md#kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/tls
  - ../../components/region
patches:
  - path: statefulset.yaml
  - path: network.yaml
