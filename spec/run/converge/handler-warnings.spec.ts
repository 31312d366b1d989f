import assert from 'node:assert/strict';
import { check, file, flushHandlers, parseInventory, run, sh, type Task } from '../../../lib/index.ts';
import { emptyFolder } from '../../support/local-contract.ts';

describe('warnings about handlers', () => {
  const root = emptyFolder();
  const handler = (name: string, script = sh`:`) => ({ name: `${name} ${root}`, script });
  const write = (name: string, ...notify: ReturnType<typeof handler>[]) =>
    file({ path: `${root}/${name}`, content: name }, { notify });
  async function warningsOf(...plays: (readonly Task[])[]): Promise<string> {
    const warnings: string[] = [];
    await run(
      { plays: plays.map((tasks, index) => ({ name: `play ${index}`, hosts: 'all', tasks })) },
      {
        inventory: parseInventory('all: {hosts: {here: {ansible_connection: local}}}', 'hosts.yml'),
        onEvent: (event) =>
          event.type === 'warning' && /handler|notif/.test(event.text) && warnings.push(event.text),
      },
    );
    return warnings.join('\n');
  }

  it('name a pending handler that was renamed or removed, but not a handler of another playbook or a later play', async () => {
    const restart = handler('restart', sh`test -e ${root}/repaired`);
    await warningsOf([write('a', restart)]);
    for (const task of [write('a', handler('renamed')), write('a')])
      assert.match(
        await warningsOf([task]),
        /"restart .* is pending from an earlier run, .* pending-handlers here/,
      );
    assert.equal(await warningsOf([write('other')]), '');
    assert.equal(await warningsOf([write('a')], [write('repaired', restart)]), '');
    assert.equal(await warningsOf([write('a')]), '');
  });

  it('do not name a pending handler that an earlier play has run', async () => {
    const restart = handler('restart early', sh`test -e ${root}/ready`);
    await warningsOf([write('g', restart)]);
    assert.equal(await warningsOf([write('g', restart), write('ready')], [write('later')]), '');
  });

  it('name a check that passes before a pending handler, unless it validates a configuration', async () => {
    const test = (probe = sh`echo healthy`) => check({ that: 'it works', probe, holds: () => true });
    const reload = handler('reload');
    assert.match(await warningsOf([write('b', reload), test()]), /passed before the pending handler "reload/);
    assert.equal(await warningsOf([write('b', reload), test()]), '');
    assert.equal(await warningsOf([write('c', reload), flushHandlers(), test()]), '');
    assert.equal(await warningsOf([write('d', reload), test(sh`: nginx -t`)]), '');
  });

  it('name a notify list that overrides the order of the tasks', async () => {
    const [first, second] = [handler('first'), handler('second')];
    assert.match(
      await warningsOf([write('e', first), write('f', second, first)]),
      /"second .*" runs before "first/,
    );
    assert.equal(await warningsOf([write('f', second, first), write('e', first)]), '');
    assert.equal(
      await warningsOf([write('e', first), write('f', { name: 'daemon-reload', script: sh`:` }, first)]),
      '',
    );
  });
});
