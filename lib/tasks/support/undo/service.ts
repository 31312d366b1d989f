import type { Restorable } from '../../../model/resources/undo.ts';
import { type Script, sh } from '../../../util/sh.ts';

/** Whether a unit starts at boot. A unit that is missing or static counts as disabled. */
export function enablement(unit: string): Restorable {
  return {
    name: `start of ${unit} at boot`,
    read: sh`state=$(systemctl is-enabled -- ${unit})
case $state in enabled | enabled-runtime | masked | masked-runtime) echo "$state" ;; *) echo disabled ;; esac`,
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
  return {
    name: `state of ${unit}`,
    read: sh`case $(systemctl is-active -- ${unit}) in active | activating | reloading) echo running ;; *) echo stopped ;; esac`,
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
