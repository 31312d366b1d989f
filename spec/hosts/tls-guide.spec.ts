import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { packageRoot } from '../../lib/util/package.ts';
import { issue } from '../roles/domain/certificates/issue.ts';
import { manual } from '../support/manual.ts';
import { reports } from './migration/support/playbooks.ts';
import { BROKERS, mainPids, untilBackendsUp } from './support/cluster.ts';
import { build, play, remove, setInventory } from './support/init-cluster.ts';
import { command, on, type Played, troubles } from './support/lab.ts';
import { assertRejected, endedWith, succeeded } from './support/outcomes.ts';
import { IN_LAB } from './support/project.ts';

const PAGE = manual('rabbitmq/tls.md');

/** The code in this language below a heading, with the lab's host names. */
function block(heading: string, language: string): string {
  const [, code] = new RegExp(`^## ${heading}\\n.*?^\`\`\`${language}\\n(.*?)^\`\`\``, 'ms').exec(PAGE) ?? [];
  assert.ok(code, `no ${language} block below "${heading}"`);
  return code.replaceAll('\\\n', '').replaceAll(/DNS:mq(\d)/g, 'DNS:hadoop00$1');
}

describe('the TLS page of the manual, on real hosts @full', function () {
  this.timeout('15m');
  this.bail(true);

  let cwd = '';
  let inventory = '';
  const run = (playbook: string, ...args: readonly string[]) => play(playbook, args, { cwd });
  const pids = () => mainPids('rabbitmq-server', BROKERS);

  function addVariables(heading: string): Promise<void> {
    inventory += block(heading, 'yaml');
    return setInventory(inventory);
  }

  /** Runs the commands below a heading. @returns the last run of ts-play */
  async function follow(heading: string, around = (running: Promise<Played>) => running) {
    let last: Played | undefined;
    for (const line of block(heading, 'sh').split('\n').filter(Boolean)) {
      if (line.startsWith('#')) continue;
      const [program, playbook = '', ...args] = line.replace(/^npx /, '').split(' ');
      if (program === 'ts-play') last = succeeded(await around(run(playbook, ...args)));
      else {
        const { code, stderr } = await command(['sh', '-c', line], { cwd });
        assert.equal(code, 0, `${line}\n${stderr}`);
      }
    }
    return last;
  }

  /** Runs the client of the manual. @returns its error, if it fails */
  async function clientError(source = block('Connect a client', 'js')): Promise<string> {
    // site.spec.ts may run at the same time, and searches the arguments and environments of all processes for this password.
    const program = `process.env.PASSWORD = ['lab', 'admin', 'password'].join('-');\n${source}`;
    const argv = [...IN_LAB, process.execPath, '--input-type=module', '-e', program];
    const { code, stderr } = await command(argv, { cwd, limit: 60_000 });
    return code === 0 ? '' : `exit code ${code}: ${stderr}`;
  }

  /** Requires that new clients connect during a run, and at each broker after it. */
  async function withClients(running: Promise<Played>): Promise<Played> {
    const ended = running.then(() => true);
    const errors: string[] = [];
    do errors.push(await clientError());
    while (!(await Promise.race([ended, sleep(1000, false)])));
    for (const _ of BROKERS) errors.push(await clientError());
    assert.deepEqual(errors.filter(Boolean), []);
    return running;
  }

  before(async () => {
    cwd = mkdtempSync(join(tmpdir(), 'ts-play-tls-guide-'));
    symlinkSync(join(packageRoot, 'node_modules'), join(cwd, 'node_modules'));
    await build('trixie');
  });
  after(async () => {
    rmSync(cwd, { recursive: true, force: true });
    await remove();
  });

  it('enables mutual TLS and passthrough, and closes the plain port, in one run', async () => {
    await follow('Create the certificates');
    await follow('Require client certificates');
    await addVariables('Enable TLS');
    await addVariables('Require client certificates');
    const played = await follow('Enable TLS');
    assert.ok(played);
    assert.match(
      reports(played),
      /clients: amqps:\/\/192\.0\.2\.200:5673\n.*CN=MQ root 1.*client certificate/,
    );
    assert.doesNotMatch(played.stdout, /can't connect to port/);
    await untilBackendsUp();
    for (const _ of BROKERS) assert.equal(await clientError(), '');
    const anonymous = block('Connect a client', 'js').replaceAll(/^ *(cert|key):.*/gm, '');
    assert.match(await clientError(anonymous), /certificate required|ECONNRESET|Socket closed/);
    for (const host of BROKERS) assert.equal(await on(host, 'ss -Hltn sport = :5672'), '');
  });

  it('shows the ports as clients reach them', async () => {
    const status = reports(succeeded(await run('status.ts')));
    assert.match(status, /clients: amqps:\/\/192\.0\.2\.200:5673$/m);
    assert.match(status, /^tls .*port 15671 of hadoop001/m);
    assert.doesNotMatch(status, /can't connect/);
  });

  it('rejects the certificate of a root that was created again with the same name', async () => {
    const folders = ['ca', 'certs', 'client'];
    for (const name of folders) cpSync(join(cwd, name), join(cwd, 'saved', name), { recursive: true });
    await follow('Create the certificates');
    for (const args of [['--check'], ['--limit', 'hadoop003'], []]) {
      const refused = await run('site.ts', ...args);
      assertRejected(refused);
      assert.match(
        troubles(refused),
        /another root than the deployed certificate: CN=MQ root 1 with the same/,
      );
    }
    for (const name of folders) cpSync(join(cwd, 'saved', name), join(cwd, name), { recursive: true });
    assert.equal(await clientError(), '');
  });

  it('enables TLS between the brokers', async () => {
    await addVariables('Encrypt the traffic between brokers');
    await follow('Encrypt the traffic between brokers');
    assert.equal(
      await on('hadoop001', "rabbitmqctl eval 'init:get_argument(proto_dist).'"),
      '{ok,[["inet_tls"]]}',
    );
  });

  it('changes the CA without a restart or a failed connection', async () => {
    const before = await pids();
    cpSync(join(cwd, 'client/app.pem'), join(cwd, 'client/old.pem'));
    await follow('Change the CA', withClients);
    assert.deepEqual(await pids(), before);
    assert.equal(await clientError(), '');
    const source = block('Connect a client', 'js');
    assert.notEqual(await clientError(source.replace('app.pem', 'old.pem')), '');
    assert.notEqual(await clientError(source.replace('client/ca.pem', 'saved/certs/ca.pem')), '');
  });

  it('names an expired certificate between the brokers, and renews it without a restart', async () => {
    const before = await pids();
    const privateKey = createPrivateKey(readFileSync(join(cwd, 'ca/root.key')));
    const by = { ...issue('MQ root 2'), privateKey };
    const [seconds, start] = [30, Date.now()];
    const { certificate, key } = issue('brief', { by, names: BROKERS, days: [-1, seconds / 86_400] });
    // The brokers would read the files within two minutes.
    const reread = 'gen_server:call(ssl_pem_cache_dist, {unconditionally_clear_pem_cache, self()}).';
    const install = `cd /etc/rabbitmq/tls; echo '${certificate}' >certificate.pem; echo '${key}' >key.pem`;
    await Promise.all(BROKERS.map((host) => on(host, `${install}; rabbitmqctl eval '${reread}'`)));
    await sleep(start + (seconds + 2) * 1000 - Date.now());
    const status = endedWith(2, await run('status.ts'));
    assert.match(reports(status), /CN=brief for TLS between nodes has expired on/);
    assert.match(troubles(status), /run ts-play site\.ts/);
    assert.doesNotMatch(
      reports(status) + troubles(status),
      /systemctl restart|start-cluster|restart-rolling/,
    );
    assert.doesNotMatch(troubles(await run('site.ts', '--check')), /systemctl (restart|stop)/);
    await follow('Renew a certificate');
    assert.deepEqual(await pids(), before);
    assert.equal(await clientError(), '');
    succeeded(await run('status.ts'));
  });
});
