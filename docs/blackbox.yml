# The modules of Prometheus's blackbox exporter that prometheus.yml uses.
modules:
  rabbitmq_tcp:
    prober: tcp
    timeout: 5s
    tcp: { preferred_ip_protocol: ip4 }

  # Without verification, so that the date of an expired certificate is still reported.
  rabbitmq_tls:
    prober: tcp
    timeout: 5s
    tcp:
      preferred_ip_protocol: ip4
      tls: true
      tls_config: { insecure_skip_verify: true }
