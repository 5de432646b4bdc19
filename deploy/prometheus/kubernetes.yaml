# For a Prometheus in Kubernetes that may list pods: every node, ready or not, and a job for each namespace.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: dynacluster
    kubernetes_sd_configs:
      - role: pod
        selectors: [{ role: pod, label: app.kubernetes.io/name=dynacluster }]
    relabel_configs:
      - { source_labels: [__meta_kubernetes_pod_container_port_name], regex: metrics, action: keep }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: instance }
      - { source_labels: [__meta_kubernetes_namespace], replacement: $1/dynacluster, target_label: job }
    # With the overlays tls and region:
    # scheme: https
    # tls_config: { ca_file: ca.crt, server_name: dynacluster }
    # authorization: { credentials_file: token }
