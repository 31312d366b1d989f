import { type Script, sh } from '../../util/sh.ts';

/**
 * Makes a restart fail if it takes down a running unit that is `PartOf` the restarted unit. The file `$down` (version 1) lists
 * such units, so that the next attempt starts and checks them too. A unit that systemd restarts, as while it waits for the other
 * one, has 90 seconds to run for 5 seconds without a restart. Needs `unitFunctions`. `markedText` depends on the comments.
 */
export function checkingParts(restart: Script): Script {
  return sh`# begin PartOf
down=/run; [ -w /run ] || down=\${XDG_RUNTIME_DIR:-/run}
down=$down/ts-play-parts-1-\${unit_user-}-$unit whole=$unit parts= visited=" $unit "
find_parts() {
  for unit in $(systemctl show -p ConsistsOf -- "$1" </dev/null | sed -n 's/"//g; s/\\\\/\\/g; s/^ConsistsOf=//p'); do
    case $visited in *" $unit "*) continue ;; *) visited="$visited$unit " ;; esac
    case $(state) in *=active | *=reloading) ;; *=inactive) continue ;; *) grep -qsFx -- "$unit" "$down" || continue ;; esac
    parts="$parts $unit"; find_parts "$unit"
  done
}
find_parts "$unit"; unit=$whole
# end PartOf
${restart}
# begin PartOf
lost= deadline=$(($(date +%s) + 90))
for unit in $parts; do
  if grep -qsFx -- "$unit" "$down"; then (launch start) 2>/dev/null || :; fi
  while systemctl show -p Job -- "$unit" </dev/null | grep -q '^Job=[1-9]'; do sleep 1; done
  count=$(restarts); sleep 0.3 2>/dev/null || sleep 1
  while settle active; do
    if [ "$(restarts)" = "$count" ]; then continue 2; fi
    [ "$(date +%s)" -lt "$deadline" ] || break
    count=$(restarts); sleep 5
  done
  lost="$lost $unit"
done
unit=$whole
if [ -n "$lost" ]; then
  printf '%s\n' "$lost" | tr ' ' '\n' >"$down" || :
  printf 'these parts of %s no longer run:%s\n' "$unit" "$lost" >&2; exit 1
fi
[ ! -w "$down" ] || rm -f "$down"
# end PartOf`;
}
