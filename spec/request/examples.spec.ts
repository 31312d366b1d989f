import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { manual } from '../support/manual.ts';

describe('the programs in docs/guide/library.md @full', () => {
  const place = new Workplace();
  const { cwd, env } = place.commandLine().options;
  const options = { cwd, env: { ...env, VAULT_PASSWORD: 'open sesame', PORT: '0' } };
  const start = (name: string) => promisify(execFile)(process.execPath, [`${name}.mjs`], options);
  const read = (name: string) => readFileSync(place.path(name), 'utf8');

  before(() => {
    for (const folder of ['node_modules', 'group_vars', 'cluster']) mkdirSync(place.path(folder));
    symlinkSync(packageRoot, place.path('node_modules/ts-play'));
    // They have no type annotations. spec/docs.spec.ts checks their types.
    for (const [, name, code = ''] of manual('guide/library.md').matchAll(
      /^```ts\n\/\/ (\w+)\.ts\n([\s\S]*?)^```/gm,
    ))
      place.write({ [`${name}.mjs`]: code });
    place.write({
      'inventory.yml': 'all:\n  hosts:\n    web1: { ansible_connection: local }\n',
      'site.ts': `import { action, definePlaybook, file, sh } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'site', hosts: 'all', tasks: ({ vars }) => [
  action({ title: 'fail once', run: sh\`! mkdir ${cwd}/tried\` }),
  file({ path: '${cwd}/release', content: String(vars.release) }),
] }] });`,
    });
  });
  after(() => place.dispose());

  it('run a playbook @ci', async () => {
    assert.match((await start('run')).stdout, /^run\n[\s\S]*\ntask\n[\s\S]*\nrecap\n$/);
  });

  it('take hosts from data, and read the output of a task', async () => {
    assert.equal((await start('uptime')).stdout, 'web1 0 Linux\n');
  });

  it('resume a failed run, and write reports', async () => {
    const { stdout, stderr } = await start('deploy');
    assert.match(stderr, /task: 'fail once'/);
    assert.match(stdout, /web1.*release/);
    assert.equal(read('release'), '1.4');
    assert.match(read('run.html'), /fail once/);
    assert.match(read('run.xml'), /<testcase/);
    assert.match((await place.run('show', '1')).stdout, /site\.ts, by a program/);
  });

  it('plan and apply', async () => {
    mkdirSync(place.path('tried'), { recursive: true });
    assert.match((await start('review')).stdout, /release would change/);
    assert.equal(read('release'), '1.5');
  });

  it('encrypt a variable, and hide it in the output of a command @ci', async () => {
    assert.match((await start('token')).stdout, /web1.*it is \*\*\*/);
    assert.match(read('group_vars/all.yml'), /^\$ANSIBLE_VAULT/);
  });

  it('serve the shipped scale-out, here with a cluster that is down', async () => {
    mkdirSync(place.path('cluster/group_vars'));
    place.write({
      'cluster/inventory.yml': readFileSync(join(packageRoot, 'inventory/lab.yml'), 'utf8').replaceAll(
        /^.*(lab_name|_source|_sha256):.*\n/gm,
        '',
      ),
      'cluster/group_vars/all.yml':
        'lab_name: never-up\nhaproxy_install: package\nkeepalived_install: package\n',
    });
    const service = spawn(process.execPath, [place.path('service.mjs')], {
      ...options,
      cwd: place.path('cluster'),
    });
    try {
      const port = /port: (\d+)/.exec(String(await once(service.stdout, 'data')))?.[1];
      const post = (node: string) => fetch(`http://127.0.0.1:${port}/brokers/${node}`, { method: 'POST' });
      const refused = await post('nosuch');
      assert.match(await refused.text(), /nosuch/);
      assert.equal(refused.status, 400);
      const events = await (await post('hadoop004')).text();
      assert.match(events, /^\{"type":"run".*"play":"brokers","hosts":\[[^\]]*"hadoop004"/);
      assert.match(events, /\n\{"type":"recap","exitCode":[1-9].*\n$/);
    } finally {
      service.kill();
    }
  });
});
