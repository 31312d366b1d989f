import { sh } from '../../util/sh.ts';

/**
 * Defines `enablement NUMBER UNIT`, for units whose `UnitFileState` does not say whether `systemctl enable` has something to
 * do: an init script, and an `indirect` unit. It starts programs only for the latter. `$s` is the output of `systemctl
 * show`, and NUMBER the place of the unit in it.
 */
export const defineEnablement = sh`indirect=
case $s in *UnitFileState=indirect*)
  indirect=$(printf '%s\n' "$s" | { n=0; while read -r row; do
    case $row in '') n=$((n + 1)) ;; UnitFileState=indirect) printf ' %s ' "$n" ;; esac
  done; }) ;;
esac
enablement() {
  if [ -x "/etc/init.d/\${2%.service}" ]; then
    e=disabled
    for f in /etc/rc[2-5].d/S[0-9][0-9]"\${2%.service}"; do if [ -L "$f" ]; then e=enabled; fi; done
    echo "InitScript=$e"
  fi
  case $indirect in *" $1 "*)
    systemctl cat -- "$2" 2>/dev/null | while IFS='= ' read -r key units; do
      case $key in
        Also) systemctl is-enabled -- $units </dev/null 2>/dev/null | sed 's/^/Also=/' ;;
        WantedBy | RequiredBy) echo Also=disabled ;;
      esac
    done ;;
  esac
}`;

/** Reads the output of `enablement`. @param file the `UnitFileState` */
export function enablementOf(stdout: string, file: string): string | undefined {
  if (file === 'generated' || file === '') return /^InitScript=(\w+)$/m.exec(stdout)?.[1];
  const states = new Set([...stdout.matchAll(/^Also=(enabled|disabled)$/gm)].map(([, state]) => state));
  return states.size > 1 ? 'partly enabled' : [...states][0];
}
