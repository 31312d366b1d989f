import { defineParametricPlaybook } from 'ts-play';
import { rabbitBackup } from 'ts-play/operations/rabbit-backup';

/** Saves the definitions on the controller. It changes no host, so it takes no lock. */
export default defineParametricPlaybook({
  name: 'backup',
  description:
    "Saves the cluster's definitions (users, queues, policies and so on) in a new file on the controller, for restore.ts. Messages are not saved.",
  examples: ['-i inventory.yml --to backups'],
  params: rabbitBackup.params,
  make({ params, write }) {
    if (!write) throw new Error('a backup is a file on the controller: use --check instead of --no-write');
    return { plays: [{ name: 'backup', hosts: 'brokers', become: true, roles: [rabbitBackup(params)] }] };
  },
});
