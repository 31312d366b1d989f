// Tells whether a change may make the next login fail.

import { isCustom } from '../../../model/fact-failure.ts';
import { handlerTasks } from '../../../model/flow/task-handler.ts';
import { isHandlerTask, notified } from '../../../model/handler.ts';
import type { TaskChange } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import type { Footprint } from '../record/footprint.ts';

const PATHS =
  /^\/etc\/(?:ssh\/(?:sshd_config|ssh_host_)|sudo|group$|shadow$|sssd|doas\.conf|pam\.d|security|nsswitch\.conf|nologin|shells|passwd|hosts\.(?:allow|deny)|ufw|default\/(?:ufw|ssh)|firewalld|nftables|iptables|network|netplan|NetworkManager|sysconfig\/(?:network|iptables|sshd)|systemd\/(?:network|system\/ssh))|^\/(?:etc\/ssh|root|home(?:\/[^/]+)?)$|\/\.ssh(?:\/|$)|authorized_(?:keys|principals)/;
const SERVICES =
  /^(?:sshd?(?:\.socket)?|firewalld|ufw|nftables|iptables|networking|NetworkManager|systemd-networkd)$/;
const COMMANDS =
  /\b(?:ip6?tables(?:-restore)?|nft|ufw|firewall-cmd|netplan|nmcli|ifdown|sshd_config|sudoers|ip (?:-\S+ )*(?:a|addr|address|link|r|route) (?:add|del|flush|set|replace|change))\b/;

/** The names of the recorded values of `firewall` and of network settings in `sysctl`. */
const VALUES = /^(?:rules of (?:ufw|firewalld)|kernel setting net\.)/;

/** @param user the login user */
export function canAffectLogin({ task, apply, paths }: TaskChange & Footprint, user: string): boolean {
  return (
    paths.some(({ path }) => PATHS.test(path)) ||
    (task.always && !hasTrait(task, 'isUndo') && COMMANDS.test(String(apply.script))) ||
    hasTrait(task, 'changesFirewall') ||
    (task.resources ?? []).some(
      ({ kind, id }) => (kind === 'service' && SERVICES.test(id)) || (kind === 'user' && id === user),
    )
  );
}

/** A wider test, which includes the user's tasks whose effects are unknown, such as commands, handlers and packages. */
export function isGuarded(change: TaskChange & Footprint, user: string, isSelfContained: boolean): boolean {
  const { task, apply, paths } = change;
  const handlers = isHandlerTask(task) ? [task.handler] : notified(task);
  if (apply.restartSeconds !== undefined) return false;
  return (
    handlers.some(({ name }) => canRollbackAffectLogin(name)) ||
    canAffectLogin(change, user) ||
    hasTrait(task, 'changesKeys') ||
    // A task that becomes another user has no recorded paths.
    (task.resources ?? []).some(({ kind, id }) => kind === 'file' && PATHS.test(id)) ||
    // A home directory outside /home, and the startup files of the shell.
    paths.some(
      ({ path }) => path.startsWith('/etc/ssh/') || path.replace(/\/\.[^/]+$/, '').endsWith(`/${user}`),
    ) ||
    (!isSelfContained &&
      task.options.on === undefined &&
      (handlers.some((each) => isCustom(each.script) || handlerTasks(each)) ||
        task.sideEffects !== undefined ||
        task.call !== undefined ||
        hasTrait(task, 'changesGroup')))
  );
}

/** {@link canAffectLogin} for a rollback. @param name a path, or the name of a value or a handler */
export function canRollbackAffectLogin(name: string, script = ''): boolean {
  if (name.startsWith('/')) return PATHS.test(name);
  const words = `${name} ${script}`.split(/[\s'";]+/).map((word) => word.replace(/\.service$/, ''));
  return VALUES.test(name) || COMMANDS.test(script) || words.some((word) => SERVICES.test(word));
}
