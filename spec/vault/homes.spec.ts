import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PlayError } from '../../lib/util/errors.ts';
import { inNewScope } from '../../lib/util/run-scope.ts';
import type { DeferredSecret } from '../../lib/util/secrets/deferred-secret.ts';
import { commandSecret, environmentSecret, fileSecret, fromCommand } from '../../lib/vault/homes.ts';
import { whileExists } from '../support/latch.ts';

describe('the homes of secrets @ci', () => {
  let folder: string;
  const path = (name: string) => join(folder, name);
  const where = () => ({ file: 'hosts.yml', line: 3, column: 9 });
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-homes-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it('include the environment', () => {
    process.env['SPEC_SECRET'] = 'from here\n';
    assert.equal(environmentSecret('SPEC_SECRET').reveal(), 'from here\n');
    process.env['SPEC_SECRET'] = '';
    assert.throws(() => environmentSecret('SPEC_SECRET').reveal(), /SPEC_SECRET is empty/);
    delete process.env['SPEC_SECRET'];
    assert.throws(() => environmentSecret('SPEC_SECRET').reveal(), /SPEC_SECRET is not set/);
  });

  it('include a file that only its owner can read', () => {
    writeFileSync(path('key'), 'a\nb\n\n', { mode: 0o600 });
    assert.equal(fileSecret(path('key')).reveal(), 'a\nb');
    chmodSync(path('key'), 0o640);
    assert.throws(
      () => fileSecret(path('key')).reveal(),
      (error) =>
        error instanceof PlayError &&
        /other users/.test(error.what) &&
        error.next === `chmod 600 ${path('key')}`,
    );
    assert.throws(() => fileSecret(path('none')).reveal(), /does not exist/);
    assert.throws(() => fileSecret(folder).reveal(), /not a regular file/);
    writeFileSync(path('blank'), '\n', { mode: 0o600 });
    assert.throws(() => fileSecret(path('blank')).reveal(), /blank is empty/);
    assert.throws(() => fileSecret('/proc/self/mem').reveal(), /can't be read: EIO/);
  });

  it('include a command, which runs once in a run, in the folder of the file that names it', async () => {
    const command = 'echo x >>runs; echo "$PWD"';
    const [first, second] = [0, 1].map(() => fromCommand(command, where, folder) as DeferredSecret);
    for (const runs of ['x\n', 'x\nx\n']) {
      await inNewScope(async () => {
        await first?.load();
        assert.deepEqual([first?.reveal(), second?.reveal()], [folder, folder]);
      });
      assert.equal(readFileSync(path('runs'), 'utf8'), runs);
    }
    assert.equal(commandSecret('basename "$PWD"').reveal(), 'vault');
  });

  it('run several commands at the same time', async () => {
    // Each command ends only after the next one has begun.
    for (const n of [2, 3, 4]) writeFileSync(path(`before${n}`), '');
    const all = [1, 2, 3, 4].map(
      (n) =>
        fromCommand(
          `rm -f before${n}; ${whileExists(`before${n + 1}`)}; echo ${n}`,
          where,
          folder,
        ) as DeferredSecret,
    );
    await Promise.all(all.map((each) => each.load()));
    assert.deepEqual(
      all.map((each) => each.reveal()),
      ['1', '2', '3', '4'],
    );
  });

  it('say where a command is named and what it answered if it fails', async () => {
    const failing = () => fromCommand('echo "no such entry" >&2; exit 3', where, folder) as DeferredSecret;
    await failing().load();
    assert.throws(
      () => failing().reveal(),
      (error) => {
        assert.ok(error instanceof PlayError);
        assert.match(error.what, /^the command for a secret failed with exit code 3: echo/);
        assert.equal(error.why, 'no such entry');
        assert.deepEqual(error.where, where());
        return true;
      },
    );
    assert.throws(() => fromCommand(':', where, folder).reveal(), /printed nothing/);
    assert.throws(() => fromCommand('kill -TERM $$', where, folder).reveal(), /failed with SIGTERM/);
    const loaded = fromCommand('kill -KILL $$', where, folder) as DeferredSecret;
    await loaded.load();
    assert.throws(() => loaded.reveal(), /failed with SIGKILL/);
  });
});
