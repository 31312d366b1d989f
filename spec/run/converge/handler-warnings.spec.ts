import assert from 'node:assert/strict';
import { file, parseInventory, run, sh, type Task } from '../../../lib/index.ts';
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

  it('do not name a pending handler that an earlier play has run', async () => {
    const restart = handler('restart early', sh`test -e ${root}/ready`);
    await warningsOf([write('g', restart)]);
    assert.equal(await warningsOf([write('g', restart), write('ready')], [write('later')]), '');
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
