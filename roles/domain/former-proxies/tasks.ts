import { defineTask, lines, sh } from '../../../lib/index.ts';
import { OUT_FOLDER } from '../markers/out-of-service.ts';
import { backupDirectory } from '../markers/proxy-backup.ts';
import { resource } from '../resources.ts';
import { removeDropIn } from '../rolling/brokers/drain-components.ts';
import { askProxyServices, type ProxyServices, writeRecord } from './fact.ts';

/** Stops and disables Keepalived and HAProxy. Without its marks, no later undrain or recovery starts Keepalived again. */
export const proxyStopped = defineTask<{ readonly host: string }, ProxyServices>({
  name: 'former-proxy-stopped',
  title: ({ host }) => `stop the former proxy ${host}`,
  resources: () => [resource('former proxy', 'stopped')],
  fact: () => askProxyServices,
  diff: ({ services }) => services.map((what) => ({ what, from: 'in service', to: 'stopped and disabled' })),
  apply: (_want, _changes, { services }) =>
    lines(
      sh`rm -rf ${OUT_FOLDER}/*keepalived ${OUT_FOLDER}/keepalived-waiting.1 ${backupDirectory('keepalived')} ${backupDirectory('haproxy')}`,
      ...services.map((name) => sh`systemctl disable -q --now ${name}`),
      removeDropIn('keepalived'),
    ),
});

/** Records the proxies, so that a later run notices a proxy that has left the group. */
export const proxiesRecorded = defineTask<{ readonly names: readonly string[] }, ProxyServices>({
  name: 'proxies-recorded',
  title: () => 'record of the proxies',
  logStyle: { isAuxiliary: true },
  fact: () => askProxyServices,
  diff({ recorded }, { names }) {
    const [from, to] = [recorded.join(', ') || 'none', names.join(', ')];
    return from === to ? [] : [{ what: 'proxies', from, to }];
  },
  apply: ({ names }) => writeRecord(names),
});
