apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet, name: dynacluster }
    patch: |
      - { op: replace, path: /spec/template/spec/topologySpreadConstraints/0/whenUnsatisfiable, value: DoNotSchedule }
      # In fewer zones there would be one copy of the data: pods stay Pending instead.
      - { op: add, path: /spec/template/spec/topologySpreadConstraints/0/minDomains, value: 3 }
  - target: { kind: Service, name: dynacluster }
    patch: |
      - { op: add, path: /spec/trafficDistribution, value: PreferSameZone }
  - path: statefulset.yaml
