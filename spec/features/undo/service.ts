import { mkdirSync, writeFileSync } from 'node:fs';
import type { Replacements, World } from './world.ts';

/** The unit NAME copies `root/NAME/conf` to `NAME.loaded` when it starts or reloads, and fails if the file says `broken`. */
const systemctl = (top: string) => `#!/bin/sh
cd ${top}
for unit; do :; done; unit=\${unit%.service}
state=active sub=running
! grep -qs broken $unit.loaded || state=failed
[ ! -e $unit.stopped ] || state=inactive sub=dead
case " $* " in
  *' is-active '*revert*) exit 3 ;;
  *' is-active '*) echo $state ;;
  *' is-enabled '*) echo enabled ;;
  *' show '*) for row in LoadState=loaded ActiveState=$state SubState=$sub UnitFileState=enabled Type=notify NeedDaemonReload=no; do
    case $* in *[\\ ,=]\${row%=*}*) echo $row ;; esac; done ;;
  *' stop '*) : >$unit.stopped ;;
  *'start '*)
    case "$state $*" in active*' start '*) exit 0 ;; esac
    rm -f $unit.stopped; cat root/$unit/conf >$unit.loaded; ! grep -q broken $unit.loaded ;;
esac`;

/** Installs a fake systemctl. @returns the replacements that make scripts use it */
export function fakeSystemd({ top }: World): Replacements {
  mkdirSync(`${top}/bin`, { recursive: true });
  writeFileSync(`${top}/bin/systemctl`, systemctl(top), { mode: 0o755 });
  return [
    ['LC_ALL=C PATH=', `LC_ALL=C PATH=${top}/bin:`],
    ['/run/systemd/system', top],
  ];
}
