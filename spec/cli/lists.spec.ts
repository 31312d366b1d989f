import assert from 'node:assert/strict';
import { Workplace } from './command.ts';

/** Each play needs `-e release=…` in another way. */
const PLAYBOOK = `import { action, definePlaybook, sh } from 'ts-play';
const play = (name, task) => ({ name, hosts: 'all', tasks: ({ vars }) => [action({ run: sh\`:\`, ...task(vars) })] });
export default definePlaybook({ plays: [
  play('text', (vars) => ({ title: 'as text', run: sh\`echo \${'v' + vars.release}\` })),
  play('script', (vars) => ({ title: 'in a script', run: sh\`echo \${vars.release}\` })),
  play('method', (vars) => ({ title: 'deploy ' + vars.release.trim() })),
  play('template', (vars) => ({ title: vars.folder })),
] });`;
const HOSTS = `all: { hosts: { here: { ansible_connection: local, folder: "/srv/{{ release }}" },
  there: { ansible_host: "{{ release }}.example.org", folder: x } } }`;

describe('a playbook that needs a variable from -e @ci', () => {
  const place = new Workplace({ inProcess: true });
  const run = (...args: readonly string[]) => place.run('site.mjs', '-i', 'hosts.yml', ...args);
  before(() => place.write({ 'site.mjs': PLAYBOOK, 'hosts.yml': HOSTS }));
  after(() => place.dispose());

  it('lists its hosts without it, with a warning', async () => {
    const { code, stdout, stderr } = await run('--list-hosts');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^play text \(all\): 2 hosts\n {2}here\n {2}there\n/);
    assert.match(stderr, /^warning: a run would be rejected: .*site.mjs:4.*release is not set/m);
  });

  it('lists its tasks without it, as far as they can be made', async () => {
    const { code, stdout, stderr } = await run('--list-tasks');
    assert.equal(code, 0, stderr);
    assert.deepEqual(stdout.match(/(?<=^ {4}).*/gm), ['as text', 'in a script', 'deploy {{ release }}']);
    assert.match(stderr, /"method" may have other tasks in a run: release is not set/);
    assert.match(stderr, /"template" may have other tasks in a run: .*folder/);
  });

  it('fails the syntax check without it, and has no warning with it', async () => {
    assert.equal((await run('--syntax-check')).code, 1);
    const { code, stderr } = await run('--list-tasks', '-e', 'release=two');
    assert.deepEqual([code, stderr], [0, '']);
  });
});
