# An in-cluster Prometheus job that discovers the silos of cluster-config/kubernetes and sends its API key (docs/operations/kubernetes.md#scraping).
scrape_configs:
  - job_name: orleansml
    metrics_path: /metrics
    authorization: { credentials_file: /etc/prometheus/orleansml/key }
    kubernetes_sd_configs:
      - role: pod
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
        regex: orleansml(-gpu)?;http
        action: keep
      - source_labels: [__meta_kubernetes_namespace]
        target_label: namespace
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
