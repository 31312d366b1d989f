#!/bin/sh
# Gives the host's registry the user "deploy" with $PASSWORD, and defines `push`. The host needs no Docker for it.
set -eu

add_login() {
  printf %s "$PASSWORD" | htpasswd -ciB /etc/docker/registry/htpasswd deploy 2>/dev/null
  cat >/etc/docker/registry/config.yml <<'END'
version: 0.1
log: { level: error }
storage: { filesystem: { rootdirectory: /var/lib/docker-registry } }
http: { addr: '127.0.0.1:5000' }
auth: { htpasswd: { realm: lab, path: /etc/docker/registry/htpasswd } }
END
  systemctl restart docker-registry
}

request() {
  printf 'user = "deploy:%s"\n' "$PASSWORD" | curl --config - --fail --silent --show-error --retry 20 --retry-connrefused --retry-delay 1 "$@"
}

# Uploads a file, and prints its size and digest as JSON fields.
upload() {
  digest=sha256:$(sha256sum <"$1" | cut -d ' ' -f 1)
  location=$(request -X POST -w '%header{location}' http://127.0.0.1:5000/v2/shop/blobs/uploads/)
  request -X PUT -H 'Content-Type: application/octet-stream' --data-binary "@$1" "$location&digest=$digest"
  printf '"size":%s,"digest":"%s"' "$(stat -c %s "$1")" "$digest"
}

# `push TAG CODE`: an image of BusyBox whose command is this shell code.
push() {
  cd "$(mktemp -d)"
  mkdir -p root/bin root/www
  cp /bin/busybox root/bin/
  for name in sh httpd wget sleep cat; do ln -s busybox "root/bin/$name"; done
  printf '%s\n' "$2" >root/start
  tar -C root -cf layer .
  printf '{"architecture":"%s","os":"linux","config":{"Cmd":["sh","/start"],"StopSignal":"SIGKILL"},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$(sha256sum <layer | cut -d ' ' -f 1)" >config
  gzip -1 layer
  type=application/vnd.oci.image
  printf '{"schemaVersion":2,"mediaType":"%s.manifest.v1+json","config":{"mediaType":"%s.config.v1+json",%s},"layers":[{"mediaType":"%s.layer.v1.tar+gzip",%s}]}' \
    "$type" "$type" "$(upload config)" "$type" "$(upload layer.gz)" >manifest
  request -X PUT -H "Content-Type: $type.manifest.v1+json" --data-binary @manifest "http://127.0.0.1:5000/v2/shop/manifests/$1"
}
