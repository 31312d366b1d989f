// The links that enable a unit. The scripts need `$unit`.

import type { Apply } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { daemonReload } from './handlers.ts';
import { isTemplate, unitName } from './unit.ts';
import { unitFact } from './unit-state.ts';
import type { ScopedUnit } from './user-manager.ts';

/** systemd follows the links of these targets only during a boot. */
const BOOT_TARGETS = sh`multi-user | graphical | default | timers | sockets | paths`;

export function systemctl(...verbs: readonly string[]): Script {
  return sh`systemctl --no-ask-password ${verbs} -- "$unit" </dev/null`;
}

/**
 * Enables or disables the unit. With `$ts_play_postponed`, systemd is reloaded only for a link that may matter before the next boot, such as
 * an alias. systemctl then makes the links itself: if systemd did, it would report that every unit needs a reload.
 */
export function changeLinks({ name, scope }: ScopedUnit, isEnabled: boolean): Script {
  const verb = isEnabled ? 'enable' : 'disable';
  const postponing = sh`if [ -n "\${ts_play_postponed-}" ] && [ "$unit" = ${unitName(name)} ] && [ -w /etc/systemd/system/ ]; then
  links=$(SYSTEMCTL_INSTALL_CLIENT_SIDE=1 ${systemctl(verb, '--no-reload')} 2>&1) || { printf '%s\n' "$links" >&2; exit 1; }
  printf '%s\n' "$links" | while read -r link; do
    target=\${link%%.target.wants/"$unit"*}
    case \${target##*/} in ${BOOT_TARGETS}) ;; *) ${daemonReload.script}; break ;; esac
  done
else ${systemctl(verb)}; fi`;
  return lines(
    scope === 'user' ? systemctl(verb) : postponing,
    !isEnabled &&
      sh`if [ "$(${systemctl('is-enabled')} 2>/dev/null)" = enabled-runtime ]; then ${systemctl('disable', '--runtime')}; fi`,
  );
}

/** Until the reload, systemd may show the old `UnitFileState`, so the probe also reads the links. */
export function reloadAfterLinks(name: string): Apply['postponable'] {
  const links = sh`s=$(systemctl is-enabled -- ${unitName(name)} 2>/dev/null)
case $s in enabled | enabled-runtime | disabled) echo "UnitFileState=$s" ;; esac`;
  return {
    script: daemonReload.script,
    probe: isTemplate(name) ? undefined : lines(unitFact(name).script, links),
  };
}
