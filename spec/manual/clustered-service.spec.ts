import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { Workplace } from '../cli/command.ts';
import { manual } from '../support/manual.ts';
import { writeFiles } from '../support/walkthrough.ts';

const HOSTS = ['app1', 'app2', 'app3'];
/** Stands in for `appctl` and `lbctl`. A member is unhealthy while the file `NAME.broken` exists. */
const CONTROL = `#!/bin/sh
cd "$(dirname "$0")"
case $1 in
  others-healthy) ! ls | grep -v "$MEMBER" | grep -q broken ;;
  *healthy) test ! -e "$MEMBER.broken" ;;
  init) echo "id-$$" >"$2" ;;
  restart) echo "restart $MEMBER with $(cat "$MEMBER/app.conf")" >>log ;;
  *) echo "$1 \${2:-$MEMBER}" >>log ;;
esac
`;

describe("the manual's playbooks for a clustered service @ci", () => {
  let place: Workplace;
  const read = (name: string) => readFileSync(place.path(name), 'utf8');

  beforeEach(() => {
    place = new Workplace({ inProcess: true, typeCheck: false });
    const env = `env: ({ name }) => ({ MEMBER: name, PATH: '${place.folder}:$PATH' })`;
    const pages = (
      manual('guide/rolling-deployment.md', 'Restart a clustered service') +
      manual('guide/commands.md', 'Run, wait or pass a value')
    )
      .replaceAll('become: true', env)
      .replaceAll('within: 60', 'within: 1')
      .replace('app_dir: /etc/app', `app_dir: "${place.folder}/{{ inventory_hostname }}"`)
      .replaceAll(/\/(etc|var\/lib)\/app/g, place.folder);
    writeFiles(pages, place.folder);
    for (const name of HOSTS) mkdirSync(place.path(name));
    for (const name of ['appctl', 'lbctl']) writeFileSync(place.path(name), CONTROL, { mode: 0o755 });
    place.write({
      'ts-play.config.json': '{ "inventory": ["inventory.yml", "local.yml"] }',
      'local.yml': 'all: { vars: { ansible_connection: local } }',
    });
  });
  afterEach(() => {
    process.env['TS_PLAY_UNDO'] = 'false';
    place.dispose();
  });

  /** @returns the commands that have changed the service */
  async function run(exitCode: number, ...args: readonly string[]): Promise<string> {
    place.write({ log: '' });
    const { code, stdout, stderr } = await place.run(...args);
    assert.equal(code, exitCode, stdout + stderr);
    return read('log');
  }

  const restart = (host: string) => `drain ${host}\nrestart ${host} with workers = 4\n`;
  const rollout = HOSTS.map((host) => `${restart(host)}resume ${host}\n`).join('');

  for (const playbook of ['handler.ts', 'tasks.ts'])
    it(`${playbook} restarts changed hosts in turn, stops at a failure and continues later${playbook === 'tasks.ts' ? ' @full' : ''}`, async () => {
      place.write({ 'app1.broken': '' });
      assert.equal(await run(2, playbook), restart('app1'));
      assert.equal(await run(2, playbook, '--limit', 'app2'), '');
      rmSync(place.path('app1.broken'));
      assert.equal(await run(0, playbook), rollout);
      assert.equal(await run(0, playbook), '');
      place.write({ 'app2/app.conf': 'workers = 1\n' });
      assert.equal(await run(0, 'plan', playbook, '-o', 'plan.json'), '');
      assert.equal(await run(0, 'apply', 'plan.json'), `${restart('app2')}resume app2\n`);
    });

  it('undo drains a host of tasks.ts, and refuses without the handler', async () => {
    process.env['TS_PLAY_UNDO'] = place.path('records');
    await run(0, 'tasks.ts');
    place.write({ 'app2.broken': '' });
    await run(2, 'tasks.ts', '-e', 'workers=7', '--limit', 'app2');
    rmSync(place.path('app2.broken'));
    await run(0, 'tasks.ts', '-e', 'workers=7', '--limit', 'app2');
    renameSync(place.path('tasks.ts'), place.path('moved'));
    assert.equal(await run(2, 'undo', '--yes'), '');
    assert.equal(read('app2/app.conf'), 'workers = 7\n');
    renameSync(place.path('moved'), place.path('tasks.ts'));
    assert.equal(await run(0, 'undo', '--yes'), `${restart('app2')}resume app2\n`);
    assert.equal(await run(0, 'tasks.ts'), '');
  });

  it('cluster-id.ts passes a value between hosts, also with --limit', async () => {
    place.write({ 'inventory.yml': 'db: { hosts: { db1: } }\nweb: { hosts: { web1: } }' });
    await run(2, 'cluster-id.ts', '--limit', 'web');
    await run(0, 'cluster-id.ts', '--check');
    for (const limit of ['db', 'all']) {
      await run(0, 'plan', 'cluster-id.ts', '--limit', limit, '-o', `${limit}.json`);
      await run(0, 'apply', `${limit}.json`);
    }
    assert.equal(read('cluster-id'), read('id'));
    rmSync(place.path('id'));
    await run(0, 'cluster-id.ts');
    assert.equal(read('cluster-id'), read('id'));
    place.write({ id: 'another\n' });
    await run(0, 'cluster-id.ts', '--limit', 'web');
    assert.equal(read('cluster-id'), 'another\n');
  });
});
