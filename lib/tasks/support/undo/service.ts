import type { JointRead, Restorable } from '../../../model/resources/undo.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';

interface Question {
  readonly verb: 'is-enabled' | 'is-active';
  readonly unit: string;
  /** Calls systemctl once, with the verb. */
  readonly read: Script;
}

/**
 * One systemctl for each verb, whose answers a function of that name passes to the reads. An older systemctl stops at a missing unit,
 * and init scripts are answered out of order: then each value is read alone.
 */
const askAll: JointRead['script'] = (items, record) => {
  const all = (items as readonly Question[]).map((each, index) => ({ ...each, index }));
  return lines(
    sh`systemctl() { echo "$answer"; }`,
    ...[...Map.groupBy(all, ({ verb }) => verb)].flatMap(([verb, some]) => {
      const units = some.map(({ unit }) => unit);
      return [
        verb === 'is-enabled' &&
          sh`for unit in ${units}; do
  [ ! -e "/etc/init.d/\${unit%.service}" ] || [ -e "/lib/systemd/system/$unit" ] || exit 1
done`,
        sh`# shellcheck disable=SC2046
set -- $(command systemctl ${verb} -- ${units}); [ $# = ${units.length} ] || exit 1`,
        ...some.map(({ index, read }) => lines(sh`answer=$1; shift`, record(index, read))),
      ];
    }),
  );
};

function asking(item: Question): Pick<Restorable, 'read' | 'joint'> {
  return { read: item.read, joint: { item, script: askAll } };
}

/** Whether a unit starts at boot. A unit that is missing or static counts as disabled. */
export function enablement(unit: string): Restorable {
  const read = sh`state=$(systemctl is-enabled -- ${unit})
case $state in enabled | enabled-runtime | masked | masked-runtime) echo "$state" ;; *) echo disabled ;; esac`;
  return {
    name: `start of ${unit} at boot`,
    ...asking({ verb: 'is-enabled', unit, read }),
    restore: sh`read -r old
unit=${unit}; now=$(systemctl is-enabled -- "$unit" || :)
case $now in
  masked) systemctl unmask -- "$unit" ;;
  masked-runtime) systemctl unmask --runtime -- "$unit" ;;
esac
case $(systemctl is-enabled -- "$unit" || :) in enabled) [ "$old" = enabled ] || systemctl disable -- "$unit" ;; esac
case $old in
  enabled) systemctl enable -- "$unit" ;;
  enabled-runtime) systemctl enable --runtime -- "$unit" ;;
  masked) systemctl mask -- "$unit" ;;
  masked-runtime) systemctl mask --runtime -- "$unit" ;;
esac`,
  };
}

/** Whether a unit runs. */
export function activity(unit: string): Restorable {
  const read = sh`case $(systemctl is-active -- ${unit}) in active | activating | reloading) echo running ;; *) echo stopped ;; esac`;
  return {
    name: `state of ${unit}`,
    ...asking({ verb: 'is-active', unit, read }),
    restore: sh`read -r old
if [ "$old" = stopped ]; then systemctl stop -- ${unit}
else systemctl reset-failed -- ${unit} 2>/dev/null || :; systemctl start -- ${unit}; fi`,
  };
}

/** A handler of a unit, after its files were put back. It leaves a unit alone that is stopped or gone, and starts one that has failed. */
export function unlessStopped(unit: string, handler: Script): Script {
  return sh`case $(systemctl is-active -- ${unit} || :) in
inactive | unknown) ;;
failed)
  systemctl daemon-reload; systemctl reset-failed -- ${unit} || :
  [ "$(systemctl show -p LoadState -- ${unit})" != LoadState=loaded ] || systemctl restart -- ${unit} ;;
*) ${handler} ;;
esac`;
}
