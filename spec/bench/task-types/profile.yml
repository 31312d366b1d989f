# The host of the parts task-types and server. Each case installs the services that it needs.
packages: [busybox-static, cron, curl, git, python3, python3-venv, rsync, tzdata]
offered: [docker.io, docker-cli, docker-compose, postgresql, ufw, unattended-upgrades]
nestedContainers: true
