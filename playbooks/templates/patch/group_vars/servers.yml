# yaml-language-server: $schema=../vars.schema.json
# Packages that are not upgraded, such as "postgresql-*".
skipped_packages: []
# The next batch starts only when these services are running.
required_services: [sshd]
