import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type PlayError, parseInventory, prepare } from '../../lib/index.ts';
import { loadPlaybook } from '../../lib/load/load-playbook.ts';
import { defaultCacheDir } from '../../lib/run/options.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { clusterTemplate } from '../../roles/program/cluster-template.ts';
import { shipped } from '../../roles/program/main.ts';

const HOSTS = '{ vars: { rabbit_admin_password: a-long-password }, hosts: { a: , b: , c: } }';

async function site(text: string) {
  const { playbook } = await loadPlaybook(join(packageRoot, 'playbooks/site.ts'), defaultCacheDir(), shipped);
  return prepare(playbook, { inventory: parseInventory(text, 'inventory') });
}

describe('the inventory of a cluster', () => {
  it('needs no group of proxies', async () => {
    const { plays, warnings } = await site(`brokers: ${HOSTS}`);
    assert.deepEqual(
      plays.map(({ name }) => name),
      ['brokers', 'last restarts', 'leftovers', 'clients'],
    );
    assert.deepEqual(warnings, []);
  });

  for (const [kind, text, lines] of [
    ['brokers', `rabbitmq: ${HOSTS}`, 'brokers:\n  children:\n    rabbitmq:'],
    [
      'proxies',
      `brokers: ${HOSTS}\nlb: { vars: { keepalived_vips: [192.0.2.200] }, hosts: { a: } }`,
      'proxies:\n  children:\n    lb:',
    ],
    ['brokers beside a larger group', '[web]\nb\nc\n[rabbitmq]\na\n', '[brokers:children]\nrabbitmq'],
    ['brokers in an INI file', '[rabbitmq]\na\n', '[brokers:children]\nrabbitmq'],
  ] as const)
    it(`is rejected with the lines to add if it has another name for the ${kind}`, () =>
      assert.rejects(site(text), ({ next = '' }: PlayError) => next.includes(lines)));

  it('is written by init without proxies, with a data directory and long names', () => {
    const { inventory } = clusterTemplate.contentOf({ brokers: 'a', data: '/srv/mq', names: 'long' });
    const { hosts, emptyGroups } = parseInventory(inventory, 'inventory.yml');
    const vars = hosts.get('a')?.vars;
    assert.deepEqual(
      [vars?.['rabbit_data_dir'], vars?.['rabbit_long_names'], emptyGroups?.has('proxies')],
      ['/srv/mq', true, true],
    );
    assert.match(clusterTemplate.mistakeIn('data', { data: 'mq' }) ?? '', /not an absolute path/);
    assert.match(clusterTemplate.mistakeIn('names', { names: 'full' }) ?? '', /neither short nor long/);
  });
});
