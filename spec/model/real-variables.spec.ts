import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  debug,
  definePlay,
  defineRole,
  file,
  parseExtraVars,
  parseInventory,
  secret,
  step,
  template,
  withResult,
} from '../../lib/index.ts';
import { fileContent, layOut } from '../../lib/testing/index.ts';
import { Site } from '../run/site.ts';
import { thing } from '../run/things.ts';

const inventory = parseInventory(
  'web: { hosts: { h1: { port: 1 }, h2: { port: 2 } } }\nnodes: { hosts: { h9: { port: 9, url: "{{ scheme }}:{{ port }}" } } }',
  'hosts.yml',
);

describe('the hosts of group() and playHosts', () => {
  it('have their variables from the inventory and -e', async () => {
    const role = defineRole({
      name: 'monitor',
      steps: [
        step('targets', ({ group, playHosts, hosts }) => {
          const urls = group('nodes').map(({ vars }) => vars['url']);
          const all = playHosts.concat(hosts).length;
          const value = [...urls, ...playHosts.map(({ vars }) => vars['port']), all].join();
          return () => [thing({ name: 'targets', value })];
        }),
      ],
    });
    const site = new Site();
    const extraVars = await parseExtraVars(['scheme=http']);
    await site.run([{ roles: [role()] }], { inventory, extraVars, limit: 'h1' });
    assert.equal(site.host('h1').values.get('targets'), 'http:9,1,2,3');
  });
});

describe('a function that returns condition && tasks', () => {
  it('gives a host no tasks if the condition is false', async () => {
    const only = (host: { readonly name: string }, name: string) =>
      host.name === 'h1' && [thing({ name, value: 'new' })];
    const role = defineRole({
      name: 'r',
      steps: [
        () => (host) => only(host, 'step'),
        () => (host) => withResult(debug(1), () => only(host, 'result')),
      ],
      tasks: async (host) => only(host, 'role'),
    });
    const site = new Site();
    const play = definePlay({
      name: 'p',
      hosts: 'web',
      roles: [role()],
      tasks: (host) => only(host, 'play'),
    });
    assert.equal((await site.run([play], { inventory })).exitCode, 0);
    assert.deepEqual([...site.host('h1').values.keys()], ['step', 'result', 'role', 'play']);
    assert.equal(site.host('h2').values.size, 0);
    assert.deepEqual((await layOut(role(), { inventory })).titles['h9'], [debug(1).title]);
  });
});

describe('fileContent', () => {
  const folder = mkdtempSync(join(tmpdir(), 'file-content-'));
  after(() => rmSync(folder, { recursive: true }));
  const source = join(folder, 'port.j2');
  const usesFacts = join(folder, 'facts.j2');
  writeFileSync(source, 'port {{ port }}\n');
  writeFileSync(usesFacts, '{{ ansible_hostname }}');
  const tasks = () => [
    file({ path: '/text', content: secret('hush') }),
    file({ path: '/copy', source }),
    template({ path: '/rendered', source }),
    template({ path: '/facts', source: usesFacts }),
    template({ path: '/missing', source: join(folder, 'missing.j2') }),
    file({ path: '/gone', state: 'absent' }),
  ];
  const read = async (path: string) =>
    fileContent(await layOut(defineRole({ name: 'r', tasks })(), { inventory }), 'h2', path);

  it('returns the text of a file and of a rendered template', async () => {
    assert.equal(await read('/text'), 'hush');
    assert.equal(await read('/copy'), 'port {{ port }}\n');
    assert.equal(await read('/rendered'), 'port 2\n');
  });

  it('says why a content is not known', async () => {
    await assert.rejects(
      read('/gone'),
      /no file or template task of h2 writes \/gone; its files are: \/text,/,
    );
    await assert.rejects(read('/facts'), /needs facts/);
    await assert.rejects(read('/missing'), /missing\.j2/);
  });
});
