// Compose's hash of a service omits the top-level networks, volumes, configs and secrets. These scripts read their state on the host.
import { lines, type Script, sh } from '../../util/sh.ts';
import { readRow } from './docker.ts';

/**
 * Defines functions that read the indented JSON in `$config`. `fields SECTION KEY` prints a property of each definition, and
 * `variables` prints a Compose file whose service `x` has the variables from which configs and secrets are read.
 */
export const defineFields = sh`section() { printf '%s\n' "$config" | sed -n '/^  "'"$1"'": {$/,/^  }/p'; }
fields() { section "$1" | sed -n 's/^      "'"$2"'": "\(.*\)",*$/\1/p'; }
variables() {
  names=$({ fields configs environment; fields secrets environment; } | sort -u | sed 's/.*/"&"/' | tr '\n' ,)
  [ -z "$names" ] || printf '{"name":"x","services":{"x":{"image":"x","environment":[%s]}}}' "\${names%,}" | interpolate
}`;

/** `targets SECTION DIRECTORY` prints the paths of the configs or secrets of `$service` in its containers. */
const defineTargets = sh`targets() {
  section services | sed -n '/^    "'"$service"'": {$/,/^    }/p' | sed -n '/^      "'"$1"'": \[$/,/^      \]/p' |
    sed -n '/^ *"source":/h; /^ *"target":/h; /^        }/{x;s/^[^:]*: "\(.*\)",*$/\1/p;}' | sed "s|^[^/]|$2&|"
}`;

/**
 * A container keeps the old inode of a mounted file that was replaced. `docker cp` would mount the new file, and an image may
 * have no `cat`. A user who cannot read the container's file compares the times instead.
 */
const defineIsReplaced = sh`is_replaced() {
  [ "$status" = running ] && [ -f "$file" ] || return 1
  mounted=/proc/$(docker container inspect --format '{{.State.Pid}}' "$name")/root$target
  if [ -f "$mounted" ] && [ -r "$mounted" ] && [ -r "$file" ]; then [ "$(sha256sum <"$mounted")" != "$(sha256sum <"$file")" ]
  else [ "$(date -u -d "@$(stat -L -c %Z "$file")" +%Y%m%d%H%M%S)" -gt "$(printf %s "$started" | tr -cd 0-9 | cut -c 1-14)" ]; fi
}`;

const ATTACHMENTS =
  '{"name":{{json .Name}},"mounts":{{json .Mounts}},"networks":{{json .NetworkSettings.Networks}}}';

/** For the probe, with the containers in `$rows`. */
export function inspectDefinitions(): Script {
  return lines(
    defineFields,
    defineTargets,
    defineIsReplaced,
    sh`for kind in network volume; do
  fields "$kind"s name | while read -r name; do
    tagged "existing-$kind" "$(docker "$kind" inspect --format '{{json .}}' "$name" 2>/dev/null)"
  done
done
tagged source "$(fields configs file; fields secrets file)"
if [ -n "$rows" ]; then
  values=$(variables) || exit
  tagged variables "$values"
  # shellcheck disable=SC2046
  tagged attachments "$(docker container inspect --format ${ATTACHMENTS} $(printf '%s\n' "$rows" | cut -d ' ' -f 1))"
  printf '%s\n' "$rows" | while ${readRow}; do
    { targets configs /; targets secrets /run/secrets/; } | while read -r target; do
      file=$(docker container inspect --format '{{range .Mounts}}{{if eq .Destination "'"$target"'"}}{{.Source}}{{end}}{{end}}' "$name")
      if [ -n "$file" ]; then file=\${root-}$file; ! is_replaced || tagged replaced "$name $target"
      else tagged copy "$name $target $(docker cp "$name:$target" - 2>/dev/null | tar -xOf - 2>/dev/null | sha256sum | cut -c 1-64)"; fi
    done
  done
fi`,
  );
}
