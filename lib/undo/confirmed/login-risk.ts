// Tells whether a change may keep the next login out.
import type { Sent } from '../../run/converge/outcome.ts';
import type { Footprint } from '../record/footprint.ts';

const PATHS =
  /^\/etc\/(?:ssh\/sshd_config|sudoers|doas\.conf|pam\.d|security|nsswitch\.conf|nologin|shells|passwd|hosts\.(?:allow|deny)|ufw|default\/(?:ufw|ssh)|firewalld|nftables|iptables|network|netplan|NetworkManager|sysconfig\/(?:network|iptables|sshd)|systemd\/(?:network|system\/ssh))|^\/etc\/ssh$|\/\.ssh(?:\/|$)|authorized_(?:keys|principals)/;
const SERVICES =
  /^(?:sshd?(?:\.socket)?|firewalld|ufw|nftables|iptables|networking|NetworkManager|systemd-networkd)$/;
const COMMANDS =
  /\b(?:ip6?tables(?:-restore)?|nft|ufw|firewall-cmd|netplan|nmcli|ifdown|sshd_config|sudoers|ip (?:-\S+ )*(?:a|addr|address|link|r|route) (?:add|del|flush|set|replace|change))\b/;

/** @param user the login user */
export function touchesWayIn({ task, apply }: Sent, { paths }: Footprint, user: string): boolean {
  return (
    paths.some(({ path }) => PATHS.test(path)) ||
    (task.always && COMMANDS.test(String(apply.script))) ||
    task.type === 'firewall' ||
    (task.resources ?? []).some(
      ({ kind, id }) => (kind === 'service' && SERVICES.test(id)) || (kind === 'user' && id === user),
    )
  );
}
