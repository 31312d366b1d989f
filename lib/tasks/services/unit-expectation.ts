import type { Change, Expectation } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { FIXED, type UnitState } from './unit-state.ts';

interface Desired {
  readonly state?: string | undefined;
  readonly enabled?: boolean | undefined;
  readonly masked?: boolean | undefined;
}

/** Sets variables from the output of `unitFact`. `DropInPaths` precedes the lines with the drop-ins on the disk. */
const readAnswer = sh`load='' active='' file='' type='' remains='' install='' loaded='' reload=no
set -f; IFS=${'\n'}
for row in $answer; do
  value=\${row#*=}
  case \${row%%=*} in
    LoadState) load=$value ;;
    ActiveState) active=$value ;;
    UnitFileState) file=$value ;;
    Type) type=$value ;;
    RemainAfterExit) remains=$value ;;
    Install) install=$value ;;
    DropInPaths) loaded="$value " ;;
    NeedDaemonReload) reload=$value ;;
    DropIn) case $loaded in *"/\${value##*/} "*) ;; *) reload=yes ;; esac ;;
    Overridden) exit 1 ;;
  esac
done`;

/** A condition on the output of `unitFact` that holds only if the task needs exactly these changes. It covers the usual states. */
export function expectedUnit(
  { state, enabled, masked }: Desired,
  now: UnitState,
  changes: readonly Change[],
): Expectation | undefined {
  const needs = (what: string) => changes.some((each) => each.what === what);
  if (enabled !== undefined && !masked && FIXED.includes(now.file)) return undefined;
  if (masked ? changes.length > 0 : needs('masked')) return undefined;
  const isActive = (state === 'started') !== needs('running');
  const conditions = [
    masked
      ? sh`[ "$load $file" = 'masked masked' ]`
      : sh`[ "$load" = loaded ] && [ "$reload" = ${needs('unit file') ? 'yes' : 'no'} ] && [ "$file" = "\${file#masked}" ]`,
    enabled !== undefined &&
      !masked &&
      sh`[ "$install" != no ] && [ "$file" = ${enabled === needs('enabled') ? 'disabled' : 'enabled'} ]`,
    state === 'started' && sh`[ "$type" != oneshot ] || [ "$remains" = yes ]`,
    (state === 'started' || state === 'stopped') &&
      (isActive ? sh`[ "$active" = active ]` : sh`[ "$active" = inactive ] || [ "$active" = failed ]`),
    // Otherwise the start does not reset the failure.
    state === 'started' && needs('running') && now.active === 'inactive' && sh`[ "$active" = inactive ]`,
  ];
  return { test: lines(readAnswer, ...conditions.map((each) => each && sh`${each} || exit 1`)) };
}
