import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

const INVENTORY = 'all: { vars: { ansible_connection: local, ansible_become: false }, hosts: { one: } }\n';
const PLAYBOOK = (folder: string) => `import { action, definePlaybook, file, line, sh } from 'ts-play';
export default definePlaybook({
  plays: [{
    name: 'site',
    hosts: 'all',
    tasks: [
      file({ path: '${folder}/motd', content: 'hello\\n' }, { notify: { name: 'reload motd ${folder}', script: sh\`:\` } }),
      line({ path: '${folder}/conf', line: 'a=1', create: true }),
      line({ path: '${folder}/conf', line: 'b=1' }),
      action({ title: 'every time', run: sh\`:\` }, { notify: { name: 'reload ${folder}', script: sh\`:\` } }),
    ],
  }],
});
`;

describe('ts-play drift @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  before(() => place.write({ 'hosts.yml': INVENTORY, 'site.ts': PLAYBOOK(place.folder) }));
  after(() => place.dispose());

  const drift = (...args: readonly string[]) => place.run('drift', 'site.ts', '-i', 'hosts.yml', ...args);

  it('lists what differs, changes nothing, and exits with 2', async () => {
    const { code, stdout, stderr } = await drift('--diff');
    assert.equal(code, 2, stderr);
    assert.match(stdout, /^site on one\n\+ add: +file \S+motd\n/);
    // The second line is compared with the file after the first one.
    assert.match(stdout, /~ change: .*b=1\n(?: {4}\w.*\n)* {4}@@.*\n {5}a=1\n {4}\+b=1\n/);
    assert.doesNotMatch(stdout, /every time|reload/);
    assert.match(stdout, /\n1 host, 1 with drift, 2 to add, 1 to change, \S+ s\n$/);
    assert.throws(() => readFileSync(`${place.folder}/motd`));
  });

  it('exits with 0 when every host is in its state, also if some tasks run every time', async () => {
    place.write({ motd: 'hello\n', conf: 'a=1\nb=1\n' });
    const { code, stdout, stderr } = await drift();
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^1 host, no drift, \S+ s\n$/);
  });

  it('has the events of a run as JSON, whose recap has the exit code', async () => {
    place.write({ motd: 'bye\n' });
    const { code, stdout } = await drift('--output', 'json');
    assert.equal(code, 2);
    const events = stdout
      .trimEnd()
      .split('\n')
      .map((text) => JSON.parse(text));
    assert.deepEqual([events.at(-1).type, events.at(-1).exitCode], ['recap', 2]);
    const reload = events.find(({ type, task }) => type === 'task' && task.includes('reload motd'));
    assert.deepEqual([reload.status, reload.followUpFor], ['would change', 'one']);
  });

  it('keeps the exit codes of errors', async () => {
    const { code, stderr } = await place.run('drift', 'site.ts');
    assert.equal(code, 1);
    assert.match(stderr, /next: ts-play drift site\.ts -i inventory\.yml/);
    place.write({
      'gone.yml':
        'all: { vars: { ansible_connection: ssh }, hosts: { one: { ansible_host: 127.0.0.1, ansible_port: 1 } } }\n',
    });
    const gone = await place.run('drift', 'site.ts', '-i', 'gone.yml');
    assert.equal(gone.code, 4, gone.stderr);
    assert.match(gone.stdout, /^✖ unreachable: .*\[one\]\n[\s\S]*1 host, 1 unreachable/);
  });
});
