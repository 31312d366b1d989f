# The software of the virtual machine. All is installed before the first boot, because emulation is slow.
packages:
  - linux-image-cloud-amd64
  - udev
  - e2fsprogs
  - auditd
  - policycoreutils-python-utils
  - selinux-policy-default
  # For the cases of the task types.
  - acl
  - attr
  - cron
  - curl
  - git
  - python3-venv
  - tzdata
  - unzip
  # The broker, and the libraries of the proxies.
  - rabbitmq-server
  - libnl-genl-3-200
  - libpcre2-posix3

removed:
  - /boot/initrd.img-*
  - /var/lib/rabbitmq/mnesia
  - /var/lib/rabbitmq/.erlang.cookie
  - /root/.erlang.cookie
  - /var/log/rabbitmq/*
