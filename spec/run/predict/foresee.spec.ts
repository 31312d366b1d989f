import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectLocal } from '../../../lib/connection/local.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { run } from '../../../lib/job/run.ts';
import type { Task } from '../../../lib/model/task.ts';
import { action, command, directory, file, line, user } from '../../../lib/tasks/index.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';
import { sh } from '../../../lib/util/sh.ts';

describe('check mode @quick', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-foresee-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  /** The status of each task, and its error, reason or diff. */
  async function checked(...tasks: readonly Task[]): Promise<readonly string[]> {
    const result = await run(
      { plays: [{ name: 'p', hosts: 'all', tasks }] },
      {
        inventory: parseInventory('all: { hosts: { h: } }', 'hosts.yml'),
        check: true,
        diff: true,
        connect: async () => connectLocal(),
      },
    );
    return result.tasks.map(({ status, error, reason, diff }) =>
      [status, error?.what ?? reason ?? diff].filter(Boolean).join(': '),
    );
  }

  it('fails if the owner or group of a file does not exist', async () => {
    const path = join(folder, 'a');
    for (const [want, missing] of [
      [
        { owner: 'nobody-at-all' },
        "the host has no user nobody-at-all: add user({ name: 'nobody-at-all' }) before it",
      ],
      [
        { group: 'nobody-at-all' },
        "the host has no group nobody-at-all: add group({ name: 'nobody-at-all' }) before it",
      ],
    ] as const) {
      assert.deepEqual(await checked(file({ path, content: '', ...want })), [`failed: ${missing}`]);
      assert.deepEqual(await checked(directory({ path, ...want })), [`failed: ${missing}`]);
    }
    assert.match((await checked(file({ path, content: '', owner: 'nobody' })))[0] ?? '', /^would change/);
  });

  it('names the task that creates the user of `as` @ci', async function () {
    if (process.getuid?.() !== 0) this.skip();
    const name = 'nobody-at-all';
    const results = await checked(
      user({ name }),
      action({ title: 'other', run: sh`:` }),
      file({ path: join(folder, 'a'), content: '' }, { as: name }),
    );
    assert.equal(results.at(-1), `unknown: the host has no user ${name}; it may depend on "user ${name}"`);
  });

  it('assumes the account if an earlier task may create it', async () => {
    const wanted = file({ path: join(folder, 'a'), content: '', owner: 'nobody-at-all' });
    const [, status] = await checked(action({ title: 'install', run: sh`:` }), wanted);
    assert.match(status ?? '', /^would change/);
  });

  it('compares a task with the state that an earlier task would leave', async () => {
    const path = join(folder, 'conf');
    const [, second] = await checked(line({ path, line: 'a', create: true }), line({ path, line: 'b' }));
    assert.match(second ?? '', /\n a\n\+b$/);
    const creates = join(folder, 'done');
    const once = () => command({ run: sh`touch ${creates}`, creates });
    assert.match((await checked(once(), once())).join(), /^would change.*,ok$/);
    assert.match((await checked(file({ path: creates, content: '' }), once())).join('|'), /\|ok$/);
  });

  it('predicts a directory once, also if an earlier task creates it as a parent', async () => {
    const path = join(folder, 'd');
    assert.match(
      (await checked(directory({ path: `${path}/e` }), directory({ path }))).join('|'),
      /^would change\|ok$/,
    );
    const [, mode] = await checked(directory({ path: `${path}/e` }), directory({ path, mode: '0700' }));
    assert.equal(mode, 'would change');
  });

  it('hides the secrets of a task in the diffs of others, as a run does', async () => {
    const old = join(folder, 'old');
    writeFileSync(old, 'pass-word-1\n');
    const tasks = [
      file({ path: join(folder, 'new'), content: secret('pass-word-1\n') }),
      file({ path: old, content: '' }),
    ];
    assert.doesNotMatch((await checked(...tasks)).join(), /pass-word-1/);
  });
});
