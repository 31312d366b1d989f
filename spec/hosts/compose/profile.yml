# A host on which a playbook can install Docker, with a registry and the files for small images.
packages: [apache2-utils, busybox-static, curl, docker-registry]
offered: [docker.io, docker-cli, docker-compose, docker-buildx, nginx, haproxy, caddy]
nestedContainers: true
