import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../lib/connection/connection.ts';
import { RenewableConnection } from '../../lib/connection/renewable.ts';
import { type Author, askUnderway, makeAuthor } from '../../lib/host/lease/apply-record.ts';
import { holdScript } from '../../lib/host/lease/lock-script.ts';
import { HostSession } from '../../lib/host/session.ts';
import type { SessionOptions } from '../../lib/host/session-options.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { sh } from '../../lib/util/sh.ts';
import { APPLIES, cuttable, rebasedLocal } from './hosts.ts';

describe('a host that a run reboots @ci', () => {
  let folder: string;
  let sessions: HostSession[];
  let cases = 0;
  const file = (name: string) => join(folder, name);
  const reservations = () => readdirSync(file('var/tmp')).filter((name) => !name.includes('-stamp-'));
  function setBoot(id: string, uptime: number): void {
    writeFileSync(file('proc/sys/kernel/random/boot_id'), `${id}\n`);
    writeFileSync(file('proc/uptime'), `${uptime}.00 0.00\n`);
  }
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-reboot-'));
    for (const each of ['var/tmp', 'proc/sys/kernel/random']) mkdirSync(file(each), { recursive: true });
    setBoot('old', 900_000_000);
    sessions = [];
    cases += 1;
    process.env['TS_PLAY_APPLY_NAME'] = `${APPLIES}-reboot-${cases}`;
  });
  afterEach(async () => {
    await Promise.all(sessions.map((session) => session.close()));
    process.env['TS_PLAY_APPLY_NAME'] = APPLIES;
    rmSync(folder, { recursive: true, force: true });
  });

  const connect = () =>
    rebasedLocal(/\/proc\/uptime|\/proc\/sys\/kernel\/random|\/var\/tmp|\/run\/lock/g, `${folder}$&`);
  function start(options: SessionOptions = {}, connection = connect()): HostSession {
    const session = new HostSession('h1', connection, new Redactor(), options);
    sessions.push(session);
    return session;
  }
  const write = async (session: HostSession, text: string) =>
    (await session.apply({ title: 'write', apply: { script: sh`echo ${text} >>${file('log')}` } }, [])).reply;
  const written = () => readFileSync(file('log'), 'utf8').trim().split('\n');
  async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
    for (let tries = 0; !(await holds()); tries += 1) {
      assert.ok(tries < 500, `timed out: ${holds}`);
      await sleep(20);
    }
  }

  /** Writes `A1` and starts a reboot. Returns when the run's processes are gone, and before it has connected again. */
  async function shutDown(author: Author = makeAuthor('one.ts')) {
    const inputs: PassThrough[] = [];
    const local = connect();
    const first = cuttable({
      run(command, options) {
        inputs.push(...(options?.stdin ?? []).filter((part) => part instanceof PassThrough));
        return local.run(command, options);
      },
      close: () => local.close(),
    });
    const back = Promise.withResolvers<Connection>();
    const connection = new RenewableConnection(first, { open: () => back.promise });
    const owner = start({ author, renew: (lost, seconds) => connection.renew(lost, seconds) }, connection);
    await write(owner, 'A1');
    const apply = { script: sh`: >${file('down')}`, restartSeconds: 600 };
    const rebooted = owner.apply({ title: 'reboot', apply }, []);
    await until(() => existsSync(file('down')));
    first.cut();
    for (const input of inputs) input.end();
    await until(() => spawnSync('sh', ['-c', askUnderway().reveal()]).stdout.length === 0);
    return {
      owner,
      async reconnect() {
        setBoot('new', 20);
        back.resolve(connect());
        await rebooted;
      },
    };
  }

  for (const [when, boot, uptime] of [
    ['during the shutdown', 'old', 900_000_010],
    ['after the boot', 'new', 10],
  ] as const) {
    it(`stays that run's if another one comes ${when}`, async () => {
      const { owner, reconnect } = await shutDown();
      setBoot(boot, uptime);
      const waits: string[] = [];
      const later = start({ patience: 'wait', onWait: (text) => void waits.push(text) });
      const waiting = write(later, 'B');
      await until(() => waits.length > 0 || written().length > 1);
      await reconnect();
      assert.deepEqual(written(), ['A1']);
      assert.match(waits[0] ?? '', /^waiting for the end of one\.ts, run by .*; it is rebooting the host$/);
      assert.deepEqual(reservations(), []);
      assert.equal(await waiting, 'outdated');
      await write(owner, 'A2');
      await owner.close();
      await write(later, 'B');
      assert.deepEqual(written(), ['A1', 'A2', 'B']);
    });
  }

  it("is reported to a run that takes the playbook's lock", async () => {
    const { reconnect } = await shutDown(makeAuthor('one.ts', 'web'));
    setBoot('new', 10);
    const held = await start().hold(holdScript('web', 'h1', makeAuthor('two.ts', 'web')));
    held.release();
    await reconnect();
    assert.match(held.line, /^held .*"playbook":"one\.ts","lock":"web"/);
  });

  const ended = () => ({ ...makeAuthor('one.ts'), process: String(spawnSync('true').pid) });
  for (const [when, author, boot, uptime] of [
    ['the timeout has passed without a reboot', makeAuthor, 'old', 900_000_601],
    ['the new boot is older than the timeout', makeAuthor, 'new', 800_000_000],
    ['that run was a process of this controller that has ended', ended, 'new', 10],
  ] as const) {
    it(`is free when ${when}`, async () => {
      const { reconnect } = await shutDown(author());
      assert.equal(reservations().length, 1);
      setBoot(boot, uptime);
      const later = start();
      if ((await write(later, 'B')) === 'outdated') await write(later, 'B');
      assert.deepEqual([written(), reservations()], [['A1', 'B'], []]);
      await reconnect();
    });
  }

  it('is free after a run whose reboot has failed', async () => {
    const owner = start();
    await owner.apply({ title: 'reboot', apply: { script: sh`exit 1`, restartSeconds: 600 } }, []);
    assert.equal(reservations().length, 1);
    await owner.close();
    assert.deepEqual(reservations(), []);
  });
});
