# The host of task-types.spec.ts.
packages:
  - curl
  - unzip
  # For a web server, locks and extended attributes.
  - python3

# So that the host has package lists.
offered:
  - hello
