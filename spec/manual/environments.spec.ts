import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { encryptVault } from '../../lib/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { type Sshd, startSshd, whyNoSshd } from '../connection/sshd.ts';
import { manual } from '../support/manual.ts';
import { writeFiles } from '../support/walkthrough.ts';

describe("the manual's CI image @ci", () => {
  it('has the major version of Node.js that the package requires', () => {
    const { engines } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
    assert.deepEqual(manual('guide/dry-runs.md').match(/(?<=image: node:)\S+/g), [
      /\d+/.exec(engines.node)?.[0],
    ]);
  });
});

describe("the manual's CI jobs, with an sshd on loopback @ci", () => {
  const host = new Workplace();
  // The jobs share only the plan: each has its own checkout and state.
  const runners = { plan: new Workplace({ typeCheck: false }), apply: new Workplace({ typeCheck: false }) };
  const read = (name: string, place = host) => readFileSync(place.path(name), 'utf8');
  let sshd: Sshd | undefined;

  before(async function () {
    if (whyNoSshd()) this.skip();
    for (const name of ['host', 'user'])
      execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', host.path(name)]);
    sshd = await startSshd([read('host')], read('user.pub'));
    const page = manual('guide/dry-runs.md', 'Staging and production', 'Plan and apply in CI')
      .replaceAll('ansible_user: deploy', 'ansible_user: root')
      .replaceAll('.example.org:', `: { ansible_host: 127.0.0.1, ansible_port: ${sshd.port} }`)
      .replaceAll('/etc/shop', host.path('shop'))
      .replaceAll('npx ts-play', host.commandLine().argv.join(' '));
    for (const runner of Object.values(runners)) {
      writeFiles(page, runner.folder);
      runner.write({
        known_hosts: `[127.0.0.1]:${sshd.port} ${read('host.pub')}`,
      });
      for (const target of ['staging', 'production']) await writeVault(runner, target, `${target}-k7x9`);
    }
  });
  after(async () => {
    await sshd?.close();
    for (const place of [host, ...Object.values(runners)]) place.dispose();
  });

  async function writeVault(runner: Workplace, target: string, password: string): Promise<void> {
    const directory = `inventories/${target}/group_vars/all`;
    mkdirSync(runner.path(directory), { recursive: true });
    const text = await encryptVault(`db_password: ${password}`, { passwords: [`open-${target}`] });
    runner.write({ [`${directory}/vault.yml`]: text });
  }

  function runJob(job: 'plan' | 'apply', target: string, exitCode = 0): string {
    const runner = runners[job];
    if (job === 'apply') copyFileSync(runners.plan.path('plan.json'), runner.path('plan.json'));
    const { cwd, env } = runner.commandLine().options;
    const secrets = {
      SSH_KEY: read('user'),
      VAULT_PASSWORD: `open-${target}`,
      TS_PLAY_HASH_KEY: '5f'.repeat(32),
    };
    const { status, stdout, stderr } = spawnSync(
      'sh',
      ['-ec', [parse(read('.gitlab-ci.yml', runner))[job].script].flat().join('\n')],
      {
        cwd,
        env: { ...env, ...secrets, TARGET: target },
        encoding: 'utf8',
        timeout: 120_000,
      },
    );
    assert.equal(status, exitCode, stdout + stderr);
    assert.doesNotMatch(stdout + stderr + read('plan.json', runner), /k7x9|warning:/);
    assert.ok(!existsSync(runner.path('.ci-secrets')));
    return stdout;
  }

  it('plan and apply the values of one environment', () => {
    assert.match(runJob('plan', 'production'), /\+workers = 16/);
    const comment = read('plan.md', runners.plan);
    assert.match(comment, /^\*\*1 host, 2 to add, .*<details>.*\+workers = 16/s);
    assert.doesNotMatch(comment, /k7x9/);
    assert.ok(!existsSync(host.path('shop.conf')));
    runJob('apply', 'production');
    assert.equal(read('shop.conf') + read('shop.password'), 'workers = 16\nproduction-k7x9\n');
  });

  it('reject a secret that has changed since the plan @full', async () => {
    host.write({ 'shop.conf': 'old\n' });
    assert.match(runJob('plan', 'staging'), /\+workers = 2/);
    await writeVault(runners.apply, 'staging', 'changed-k7x9');
    runJob('apply', 'staging', 2);
    assert.equal(read('shop.conf'), 'old\n');
  });
});
