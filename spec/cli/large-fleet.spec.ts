import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { Workplace } from './command.ts';

const HOSTS = `all:
  vars: { ansible_connection: local }
  children:
    web:
      vars: { port: 80 }
      hosts:
        web[1:4999]:
    odd:
      hosts:
        odd1:
`;

const playbook = (hosts: string) => `import { definePlaybook, file } from 'ts-play';
export default definePlaybook({ plays: [
  { name: 'list', hosts: '${hosts}', tasks: [file({ path: '/etc/same', content: '' })] },
  { name: 'function', hosts: '${hosts}', tasks: ({ vars }) => [1, 2, 3, 4, 5].map((n) => file({ path: '/etc/' + n, content: 'port ' + vars.port })) },
] });
`;

describe('the checks before a run on 5,000 hosts @full', () => {
  const place = new Workplace();
  before(() =>
    place.write({ 'hosts.yml': HOSTS, 'web.mjs': playbook('web'), 'all.mjs': playbook('web,odd') }),
  );
  after(() => place.dispose());

  function inSmallHeap(...args: readonly string[]) {
    const { argv, options } = place.commandLine(...args, '-i', 'hosts.yml');
    const given = ['--max-old-space-size=96', ...argv.slice(1)];
    return spawnSync(process.execPath, given, { ...options, encoding: 'utf8' });
  }

  it("don't keep the tasks of all hosts in memory", () => {
    const { status, stdout, stderr } = inSmallHeap('web.mjs', '--list-tasks');
    assert.equal(status, 0, stderr);
    assert.match(stdout, /\/etc\/same.*\/etc\/5/s);
  });

  it('find a mistake of the last host', () => {
    const { status, stderr } = inSmallHeap('all.mjs', '--syntax-check');
    assert.equal(status, 1, stderr);
    assert.match(stderr, /the variable port is not set/);
    assert.match(stderr, /odd1/);
  });
});
