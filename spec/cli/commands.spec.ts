// One run of each command as a separate process. The other specs run most of their variants in the test's process.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

const SITE = `import { definePlaybook, file } from 'ts-play';
export default definePlaybook({
  plays: [{ name: 'p', hosts: 'all', tasks: [file({ path: import.meta.dirname + '/out/motd', content: 'hello' })] }],
});`;

/** These need a package, a server, Ansible or a lab, and are spawned by the specs of those subjects. */
const TESTED_ELSEWHERE = ['init', 'worker', 'attach', 'ansible', 'lab', 'demo'];

describe('the spawned program @ci', () => {
  const place = new Workplace();
  const undo = process.env['TS_PLAY_UNDO'];
  before(() => {
    process.env['TS_PLAY_UNDO'] = place.path('undo');
    place.write({
      'site.ts': SITE,
      'hosts.yml': 'all: { hosts: { here: { ansible_connection: local, ansible_become: false } } }',
      note: 'a note',
      key: 'a password',
    });
  });
  after(() => {
    process.env['TS_PLAY_UNDO'] = undo ?? '';
    place.dispose();
  });

  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const hasMotd = () => existsSync(place.path('out/motd'));
  /** Each step builds on the previous ones. `DIR` is the project's directory. */
  const steps: readonly (readonly [line: string, code: number, check: RegExp | (() => boolean)])[] = [
    ['site.ts -i hosts.yml', 2, /motd.*RECAP/s],
    ['exec all -i hosts.yml -- mkdir DIR/out', 0, () => existsSync(place.path('out'))],
    ['resume 1', 0, hasMotd],
    ['runs', 0, /^2 .*site\.ts.* ok/m],
    ['show 2', 0, /motd/],
    ['report 2 -o run.html', 0, () => read('run.html').includes('<html')],
    ['undo 2 --yes', 0, () => !hasMotd()],
    ['drift site.ts -i hosts.yml', 2, /motd/],
    ['plan site.ts -i hosts.yml -o plan.json', 0, () => read('plan.json').includes('motd') && !hasMotd()],
    ['apply plan.json', 0, hasMotd],
    ['ping all -i hosts.yml', 0, /here/],
    ['facts all -i hosts.yml', 0, /^uptime /m],
    ['copy all note DIR/copied -i hosts.yml', 0, () => read('copied') === 'a note'],
    ['fetch all DIR/copied fetched -i hosts.yml', 0, () => existsSync(place.path('fetched/here'))],
    ['inventory -i hosts.yml --graph', 0, /--here/],
    ['vault encrypt note --vault-password-file key', 0, () => read('note').startsWith('$ANSIBLE_VAULT')],
    ['schema site.ts', 0, /"\$schema"/],
    ['types -i hosts.yml', 0, () => existsSync(place.path('ts-play-vars.d.ts'))],
    ['lint site.ts -i hosts.yml', 0, /no findings/],
    ['completion bash', 0, /^complete .*ts-play/m],
  ];
  for (const [line, expectedCode, check] of steps)
    it(`runs ts-play ${line}`, async () => {
      const { code, stdout, stderr } = await place.run(
        ...line.split(' ').map((word) => word.replace('DIR', place.folder)),
      );
      assert.equal(code, expectedCode, stdout + stderr);
      assert.ok(check instanceof RegExp ? check.test(stdout) : check(), stdout + stderr);
    });

  it('completes no command that lacks a run', async () => {
    const { stdout } = await place.run('complete', 'ts-play ');
    const tested = [...steps.slice(1).map(([line]) => line.split(' ')[0]), ...TESTED_ELSEWHERE];
    assert.deepEqual(stdout.match(/^[a-z]+(?=\t)/gm)?.sort(), tested.sort());
  });
});
