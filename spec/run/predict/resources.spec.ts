import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  connectLocal,
  defineTask,
  directory,
  download,
  file,
  line,
  link,
  parseInventory,
  permissions,
  predicted,
  run,
  sh,
  type Task,
  type TaskType,
  touch,
} from '../../../lib/index.ts';

describe('check mode across plays', () => {
  const root = mkdtempSync(join(tmpdir(), 'ts-play-resources-'));
  const [path, fresh, folder] = [`${root}/d/old`, `${root}/new`, `${root}/d`];
  beforeEach(() => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(path, 'old\n');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  /** Runs each task in a play of its own. */
  async function results(tasks: readonly Task[], check: boolean) {
    const plays = tasks.map((task, i) => ({ name: `p${i}`, hosts: 'all', tasks: [task] }));
    const inventory = parseInventory('all: { hosts: { h: } }', 'hosts.yml');
    const result = await run(
      { plays },
      { inventory, check, diff: true, connect: async () => connectLocal() },
    );
    return result.tasks.map(({ status, changes, diff, reason }) => ({
      status: status.replace('would change', 'changed'),
      changes,
      diff,
      reason,
    }));
  }

  const flagType: TaskType<string, string> = {
    name: 'flag',
    title: (value) => `flag ${value}`,
    resources: (value) => [{ kind: 'flag', id: 'f', state: value }],
    fact: () => ({ name: 'flag', script: sh`cat ${path}`, parse: ({ stdout }) => stdout }),
    diff: (from, to) => (from === to ? [] : [{ what: 'flag', from, to }]),
    apply: (value) => sh`echo ${value} >${path}`,
  };
  const flag = defineTask(flagType);
  const knowing = defineTask<string, string>({
    ...flagType,
    predict: (now, _, pending) => String(predicted(pending, 'flag', 'f')?.['value'] ?? now),
  });

  const cases: Record<string, () => readonly Task[]> = {
    'the text of a file': () => [
      file({ path, content: 'a\n' }),
      line({ path, line: 'a' }),
      line({ path, line: 'b' }),
      file({ path, content: 'a\nb\n' }),
      file({ path, content: 'old\n' }),
      line({ path, line: 'b' }),
    ],
    'its attributes': () => [
      touch({ path: fresh, mode: '0600' }),
      permissions({ path: fresh, mode: 'g+r' }),
      file({ path: fresh, content: '', mode: '0640' }),
      touch({ path: fresh, mode: '0600' }),
    ],
    'a download': () => [
      download({ source: { onHost: path }, to: fresh }),
      file({ path: fresh, content: 'old\n' }),
    ],
    'a path that changes its type': () => [
      file({ path: fresh, content: '' }),
      link({ path: fresh, to: 'a', force: true }),
      link({ path: fresh, to: 'b' }),
      file({ path: fresh, state: 'absent' }),
      directory({ path: fresh }),
      directory({ path: fresh, state: 'absent' }),
    ],
    'the contents of a directory': () => [
      directory({ path: folder, mode: 'go=', recurse: true }),
      directory({ path: folder, mode: 'go=', recurse: true }),
      directory({ path: folder, state: 'absent', recurse: true }),
      directory({ path: folder }),
      line({ path, line: 'old', create: true }),
    ],
    "the resources of a user's types": () => [flag('up'), flag('up'), knowing('old')],
  };
  for (const [title, tasks] of Object.entries(cases)) {
    it(`predicts ${title}`, async () => {
      const foreseen = await results(tasks(), true);
      assert.equal(foreseen.length, tasks().length);
      assert.deepEqual(foreseen, await results(tasks(), false));
    });
  }

  it('says so if it does not know the text', async () => {
    for (const first of [
      download({ source: { onHost: path }, to: fresh }),
      link({ path: fresh, to: path }),
    ]) {
      const [, second] = await results([first, line({ path: fresh, line: 'old' })], true);
      assert.match(second?.reason ?? '', /is not known yet/);
    }
  });

  it('notices a missing owner after a task of any other kind', async () => {
    const [, second] = await results([flag('up'), file({ path: fresh, content: '', owner: 'nosuch' })], true);
    assert.match(second?.reason ?? '', /the host has no user nosuch/);
  });
});
