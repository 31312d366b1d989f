import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectLocal } from '../../lib/connection/local.ts';
import { RenewableConnection } from '../../lib/connection/renewable.ts';
import { HostSession } from '../../lib/host/session.ts';
import type { PlayError } from '../../lib/util/errors.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { sh } from '../../lib/util/sh.ts';
import { whileExists } from '../support/latch.ts';
import { cuttable } from './hosts.ts';

/** The logs of shells that this process started. Other specs run at the same time. */
const logs = () =>
  readdirSync('/dev/shm').filter(
    (name) => name.startsWith('ts-play-log-') && isOwn(`/dev/shm/${name}/shell`),
  );

/** A log without this file belongs to a payload that was given up: it stays for a while. */
function isOwn(shell: string): boolean {
  try {
    return readFileSync(shell, 'utf8').split(/\s+/).includes(String(process.pid));
  } catch {
    return false;
  }
}

describe('a lost connection @ci', () => {
  let folder: string;
  let session: HostSession;
  let current: ReturnType<typeof cuttable>;
  let losses: PlayError[];
  let before: readonly string[];
  const lines: string[] = [];
  beforeEach(async () => {
    before = logs();
    folder = mkdtempSync(join(tmpdir(), 'ts-play-lost-'));
    losses = [];
    lines.length = 0;
    const local = connectLocal();
    const open = async () => {
      current = cuttable(local);
      return current;
    };
    const connection = new RenewableConnection(await open(), { open, onLoss: (error) => losses.push(error) });
    session = new HostSession('h', connection, new Redactor(), {
      renew: (lost) => connection.renew(lost),
    });
    await session.ask([{ script: sh`true` }]);
  });
  afterEach(async () => {
    await session.close();
    rmSync(folder, { recursive: true });
    assert.deepEqual(logs(), before, 'a log was left on the host');
  });

  const file = (name: string) => join(folder, name);
  const apply = (script: ReturnType<typeof sh>) =>
    session.apply({ title: 't', apply: { script }, onLine: (_, line) => lines.push(line) }, [
      { script: sh`echo after` },
    ]);
  const printed = Array.from({ length: 60 }, (_, i) => `line ${i}`);
  const slow = () => sh`echo ran >>${file('runs')}
i=0; while [ $i -lt 60 ]; do echo "line $i"; i=$((i + 1)); sleep 0.01; done
${whileExists(file('hold'))}; echo oops >&2; exit 3`;

  it('does not stop a change, repeat it or lose its output', async () => {
    writeFileSync(file('hold'), '');
    const applying = apply(slow());
    while (!existsSync(file('runs'))) await sleep(5);
    for (let cut = 0; cut < 4 || (losses.length < 2 && cut < 300); cut += 1) {
      await sleep(100);
      current.cut();
    }
    rmSync(file('hold'));
    const { reply } = await applying;
    assert.deepEqual(reply, { code: 3, stdout: printed.join('\n'), stderr: 'oops' });
    assert.deepEqual(
      lines.filter((line) => line !== 'oops'),
      printed,
    );
    assert.equal(readFileSync(file('runs'), 'utf8'), 'ran\n');
    assert.ok(losses.length > 1);
  });

  it('does not stop a look', async () => {
    const looking = session.ask([{ script: sh`echo looked >>${file('looks')}; sleep 0.3; echo seen` }]);
    while (!existsSync(file('looks'))) await sleep(5);
    current.cut();
    const [answer] = await looking;
    assert.deepEqual(answer, { code: 0, stdout: 'seen', stderr: '' });
  });

  it('lets a change run once, wherever it is lost', async function () {
    this.timeout('2m');
    for (let round = 0; round < 20; round += 1) {
      const cut = setTimeout(() => current.cut(), round * 2);
      const { reply, answers } = await apply(sh`echo ${round} >>${file('rounds')}; echo done`);
      clearTimeout(cut);
      assert.deepEqual(
        [reply, answers],
        [{ code: 0, stdout: 'done', stderr: '' }, [{ code: 0, stdout: 'after', stderr: '' }]],
      );
    }
    assert.deepEqual(
      readFileSync(file('rounds'), 'utf8').trim().split('\n'),
      Array.from({ length: 20 }, (_, round) => String(round)),
    );
  });

  it('does not repeat an ad hoc command', async () => {
    const running = session.exec({
      script: sh`echo ran >>${file('runs')}; : >${file('hold')}; ${whileExists(file('hold'))}`,
      timeLimit: 60,
      onLine: () => {},
    });
    running.catch(() => {});
    while (!existsSync(file('hold'))) await sleep(5);
    current.cut();
    await assert.rejects(running, /connection lost/);
    rmSync(file('hold'));
    assert.equal(readFileSync(file('runs'), 'utf8'), 'ran\n');
  });
});
