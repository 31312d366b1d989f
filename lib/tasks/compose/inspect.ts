// Compose's hash of a service omits the top-level networks, volumes, configs and secrets. These scripts read their state on the host.
import { lines, type Script, sh } from '../../util/sh.ts';
import { requireProgram } from '../support/programs.ts';
import { printRecord, readRow } from './docker.ts';

/** Defines `section KEY`, which prints a top-level object of the indented JSON in `$config`. */
export const defineSection = sh`section() { printf '%s\n' "$config" | sed -n '/^  "'"$1"'": {$/,/^  }/p'; }`;

/**
 * Defines `variables`, which prints a Compose file whose service `x` has the project's `$settings`, and the variables from which
 * configs and secrets are read. The probe is one round trip, so it must take these names from `$config` itself.
 */
const defineVariables = sh`variables() {
  names=$({ { section configs; section secrets; } | sed -n 's/^      "environment": "\(.*\)",*$/\1/p'; printf %s "$settings"; } | sort -u | sed 's/.*/"&"/' | tr '\n' ,)
  [ -z "$names" ] || printf '{"name":"x","services":{"x":{"image":"x","environment":[%s]}}}' "\${names%,}" | interpolate
}`;

/** `targets SECTION DIRECTORY` prints the paths of the configs or secrets of `$service` in its containers. */
const defineTargets = sh`targets() {
  section services | sed -n '/^    "'"$service"'": {$/,/^    }/p' | sed -n '/^      "'"$1"'": \[$/,/^      \]/p' |
    sed -n '/^ *"source":/h; /^ *"target":/h; /^        }/{x;s/^[^:]*: "\(.*\)",*$/\1/p;}' | sed "s|^[^/]|$2&|"
}`;

/**
 * A container keeps the old inode of a mounted file that was replaced. `docker cp` would mount the new file, and an image may
 * have no `cat`. If the container's file is unreadable or behind a link, the time of the file's creation decides.
 */
export const defineIsReplaced = sh`is_replaced() {
  [ "$status" = running ] && [ -f "$file" ] || return 1
  mounted=/proc/$pid/root$target
  if [ -f "$mounted" ] && [ -r "$mounted" ] && [ -r "$file" ] && grep -qF " $target " "/proc/$pid/mountinfo"; then
    [ ! "$mounted" -ef "$file" ] && [ "$(sha256sum <"$mounted")" != "$(sha256sum <"$file")" ]; return
  fi
  born=$(stat -L -c %W "$file"); case $born in 0 | *[!0-9]*) born=$(stat -L -c %Z "$file") ;; esac
  [ "$(date -u -d "@$born" +%Y%m%d%H%M%S)" -gt "$(printf %s "$started" | tr -cd 0-9 | cut -c 1-14)" ]
}`;

export const BINDS =
  '{{range .Mounts}}{{if eq .Type "bind"}}{{println $.State.Pid .Destination}}{{println .Source}}{{end}}{{end}}';

/** For the probe, with `section`, and the containers in `$rows` and `$inspected`. */
export function inspectDefinitions(): Script {
  return lines(
    defineVariables,
    defineTargets,
    defineIsReplaced,
    // A secret of a build is indented further, and is not copied into a container.
    sh`! { section configs; section secrets; } | grep -qE '^      "(content|environment)":' ||
  ! section services | grep -qE '^      "(configs|secrets)": \[' || ${requireProgram('tar')}
for kind in network volume; do
  case $config in *\""$kind"'s": {'*) ;; *) continue ;; esac
  names=$(docker "$kind" ls --quiet 2>/dev/null | grep -vxE '[0-9a-f]{64}')
  # shellcheck disable=SC2086
  [ -z "$names" ] || tagged "existing-$kind" "$(docker "$kind" inspect --format '{{json .}}' $names 2>/dev/null)"
done
tagged built "$(${printRecord('builds')})"
values=$(variables) || exit
tagged variables "$values"
[ -z "$rows" ] || printf '%s\n' "$rows" | while ${readRow}; do
  binds=; case $inspected in *'"bind"'*) binds=$(docker container inspect --format ${BINDS} "$name") ;; esac
  printf '%s\n' "$binds" | while read -r pid target && read -r file; do
    file=\${root-}$file; ! is_replaced || tagged replaced "$name $target"
  done
  { targets configs /; targets secrets /run/secrets/; } | while read -r target; do
    printf '%s\n' "$binds" | cut -s -d ' ' -f 2- | grep -qFx "$target" ||
      tagged copy "$name $target $(docker cp "$name:$target" - 2>/dev/null | tar -xOf - 2>/dev/null | sha256sum | cut -c 1-64)"
  done
done`,
  );
}
