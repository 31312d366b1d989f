import assert from 'node:assert/strict';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import { STORE } from '../../../lib/features/undo/store/location.ts';
import { type Connection, parseInventory, run, sh } from '../../../lib/index.ts';
import { type TaskCase, taskContract } from '../../../lib/testing/index.ts';
import { RESET, ROOT } from '../tasks/world.ts';
import { output } from './machine.ts';

/** None is "customizable": restorecon would leave such a label alone. */
const TYPES = ['usr_t', 'var_lib_t', 'var_log_t', 'src_t', 'var_spool_t', 'etc_t'];
const RULES = TYPES.map((type, depth) => `${ROOT}${'/[^/]+'.repeat(depth + 1)} system_u:object_r:${type}:s0`);

/** Gives each depth below the folder of the cases a label of its own. So a label that a new path inherits is always wrong. */
export const LABEL_BY_DEPTH = sh`printf '%s\n' ${RULES} >/etc/selinux/default/contexts/files/file_contexts.local`;

const STAMP = '/run/zzstamp';
/** The system's own tools and services write these. The copies for undo keep the labels of their originals. */
const FOREIGN = [
  `${STORE}/.*\\.old`,
  `${STORE}/trash-[^/]*`,
  '/var/lib/dpkg',
  '/var/lib/selinux',
  '/var/lib/apt',
  '/var/cache/apt',
  '/var/log/journal',
  '/etc/selinux',
];
const changed = sh`find /etc /home /opt /root /srv /usr/app /usr/local /var -regex ${FOREIGN.join('\\|')} -prune -o -cnewer ${STAMP} -print0 2>/dev/null`;

/** Starts the time in which {@link wrongLabels} looks for changes. */
export const stamp = sh`: >${STAMP}`;
/** Prints a line for each path that has changed, and whose label is not that of the policy. */
export const wrongLabels = sh`${changed} | xargs -0r restorecon -niv | sed '/not reset as customized/d; /no default label/d'`;

const reset = sh`${RESET}; rm -rf /var/lib/ts-play; ${stamp}`;

/**
 * Requires the contract of the case, and the policy's labels after its run and after the undo of that.
 * @param between runs before the undo
 */
export async function assertLabels(connection: Connection, wanted: TaskCase, between = sh`:`): Promise<void> {
  const open = async (): Promise<Connection> => ({
    run: (command, options) => connection.run(command, options),
    close: async () => {},
  });
  const given = sh`(${wanted.given ?? sh`:`}
)
${changed} | xargs -0r restorecon -i; ${stamp}`;
  for (const { check } of taskContract([{ ...wanted, given }], { open, watch: [ROOT], reset })) await check();
  assert.equal(await output(connection, wrongLabels), '');

  if ((await output(connection, sh`${between}; ls ${STORE} 2>/dev/null || :`)) === '') return;
  const inventory = parseInventory('all: {hosts: {host: {ansible_become: false}}}', 'hosts.yml');
  const { exitCode, tasks } = await run(undoPlaybook('all'), { inventory, connect: open });
  const errors = JSON.stringify(tasks.flatMap(({ error }) => error ?? []));
  // Some cases write a secret, or make only changes that undo does not cover.
  assert.equal(exitCode, /undo restored nothing|no copy was kept/.test(errors) ? 2 : 0, `undo: ${errors}`);
  const wrong = await output(connection, wrongLabels);
  assert.equal(wrong, '', `after undo: ${wrong}`);
}
