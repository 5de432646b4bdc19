# Encrypts the volumes and the archive. Losing the key loses the data, so keep a copy outside of Kubernetes. Needs the
# secret dynacluster-master-key:
#   dyna encryption keygen master.key
#   kubectl create secret generic dynacluster-master-key --from-file=current=master.key
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
components:
  - ../components/encryption
