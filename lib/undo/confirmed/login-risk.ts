// Tells whether a change may make the next login fail.
import type { PlayError } from '../../util/errors.ts';
import type { TaskChange } from '../engine.ts';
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
    (task.always && task.type !== 'undo' && COMMANDS.test(String(apply.script))) ||
    task.type === 'firewall' ||
    (task.resources ?? []).some(
      ({ kind, id }) => (kind === 'service' && SERVICES.test(id)) || (kind === 'user' && id === user),
    )
  );
}

/** The same for a rollback. @param name a path, or the name of a value or a handler */
export function canRollbackAffectLogin(name: string, script = ''): boolean {
  if (name.startsWith('/')) return PATHS.test(name);
  const words = `${name} ${script}`.split(/[\s'";]+/).map((word) => word.replace(/\.service$/, ''));
  return VALUES.test(name) || COMMANDS.test(script) || words.some((word) => SERVICES.test(word));
}

/** Whether the host rejected a login. Many more attempts could get the controller banned. */
export function isRefusal({ kind, what }: PlayError): boolean {
  return kind === 'failed' || what.includes('refused the login');
}
