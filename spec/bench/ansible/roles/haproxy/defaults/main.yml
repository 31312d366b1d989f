haproxy_prefix: /usr/app/haproxy-{{ haproxy_version }}
haproxy_current: "{{ '/usr' if from_packages else '/usr/app/haproxy' }}"
haproxy_flags:
  - TARGET=linux-glibc
  - USE_OPENSSL=1
  - USE_PCRE2=1
  - USE_ZLIB=1
  - USE_SYSTEMD=1
  - USE_PROMEX=1
  # Without debug symbols, which double the compile time.
  - DEBUG_CFLAGS=
# Each version and each set of flags has its own build.
haproxy_built: "{{ haproxy_prefix }}/.built-{{ haproxy_flags | join(' ') | hash('sha1') }}"
haproxy_build_packages: [gcc, make, libc6-dev, libssl-dev, libpcre2-dev, zlib1g-dev, libsystemd-dev]
