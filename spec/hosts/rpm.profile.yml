# Hosts for rpm.spec.ts. The spec removes apt and dpkg from them, so that only dnf and rpm are left.
packages:
  - curl
  - dnf
  - rpm
  # For a build.
  - make
  # To build the repository.
  - createrepo-c
  - gnupg

offered:
  # The spec makes rpm packages from these files.
  - rabbitmq-server
