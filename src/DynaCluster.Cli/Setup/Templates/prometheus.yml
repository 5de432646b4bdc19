# The other files of this directory must stay beside this one. The rules need "dynacluster" in the job's name.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: dynacluster
    scheme: https
    tls_config: { ca_file: ca.crt }
    authorization: { credentials_file: metrics.token }
    static_configs:
      - targets: [@TARGETS@]
