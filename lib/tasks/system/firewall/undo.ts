import type { Restorable, Undo } from '../../../model/resources/undo.ts';
import { lines, sh } from '../../../util/sh.ts';
import { pathResource } from '../../support/path-resource.ts';
import { activity, enablement } from '../../support/undo/service.ts';
import { firewalld } from './firewalld.ts';
import type { Plan } from './plan.ts';
import type { Edit } from './rules.ts';

const UFW_FILES = ['/etc/ufw/user.rules', '/etc/ufw/user6.rules', '/etc/ufw/ufw.conf', '/etc/default/ufw'];

/** ufw's rules are its files. They are back when this loads them. So `read` asks only the kernel: the files may be back already. */
const ufwRules: Restorable = {
  name: 'rules of ufw',
  read: sh`if iptables -S ufw-user-input >/dev/null 2>&1 && iptables -S INPUT | grep -qv '^-P INPUT ACCEPT'
then echo on; iptables -S | grep -e '^-P' -e '^-A ufw-user'; ip6tables -S | grep -e '^-A ufw6-user'
else echo off; fi; :`,
  restore: sh`read -r old
if [ "$old" = on ]; then ufw --force enable; ufw reload; else ufw disable; fi`,
};

/** firewalld gets the opposite edits: a reload would drop the running rules of others. */
export function undoOf({ before, edits, turns }: Plan): Undo {
  if (before.backend === 'ufw')
    return { files: UFW_FILES.map((path) => pathResource(path, { type: 'file' })), values: [ufwRules] };
  const opposite = edits.map((edit): Edit => ({ ...edit, how: edit.how === 'remove' ? 'append' : 'remove' }));
  const zones = [...new Set(edits.map(({ chain }) => chain.name))].sort();
  const list = (zone: string) => sh`if systemctl -q is-active firewalld
then firewall-cmd --zone=${zone} --list-all | sorted running; firewall-cmd --permanent --zone=${zone} --list-all
else firewall-offline-cmd --zone=${zone} --list-all; fi | sorted ${zone}`;
  const rules: Restorable = {
    name: `rules of firewalld in ${zones.join(', ')}`,
    read: lines(
      sh`sorted() { sed -nE '/^[[:space:]]*rule /p; /^ +(services|ports|protocols|sources):/{s/ +/\n/g;p;}' | sort; echo "$1"; }`,
      ...zones.map(list),
    ),
    restore: firewalld.edit(opposite.toReversed(), before.isRunning),
  };
  const unit = 'firewalld.service';
  return {
    values: [...(turns ? [enablement(unit), activity(unit)] : []), ...(edits.length > 0 ? [rules] : [])],
  };
}
