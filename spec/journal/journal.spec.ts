import assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRun, runIds } from '../../lib/journal/read.ts';
import { journalWriter } from '../../lib/journal/write.ts';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { START } from '../support/recorded-run.ts';

const EVENTS: readonly RunEvent[] = [
  { type: 'run', playbook: 'site.ts', check: false, plays: [{ play: 'web', hosts: ['web1'] }] },
  { type: 'warning', host: 'web1', text: 'two\nlines' },
  { type: 'recap', exitCode: 0, durationMs: 5, hosts: {} },
];

describe('the journal of a run', () => {
  const top = mkdtempSync(join(tmpdir(), 'ts-play-journal-'));
  after(() => rmSync(top, { recursive: true, force: true }));
  const written = async (folder: string, events = EVENTS) => {
    const journal = journalWriter(folder, () => START);
    for (const event of events) journal.take({ at: 7, event });
    return journal.end();
  };

  it('has the start and all events, for the user only', async () => {
    const folder = join(top, 'new', 'runs');
    assert.equal(await written(folder), undefined);
    const { file, start, events } = await readRun(undefined, folder);
    assert.deepEqual(start, { type: 'journal', version: 1, ...START });
    assert.deepEqual(
      events.map(({ event }) => event),
      EVENTS,
    );
    assert.ok(events.every(({ at }) => at === 7));
    assert.equal(statSync(folder).mode & 0o777, 0o700);
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.deepEqual(await readRun(file, '/nowhere'), { file, start, events });
  });

  it('does not exist without events', async () => {
    assert.equal(await written(join(top, 'none'), []), undefined);
    assert.deepEqual(await runIds(join(top, 'none')), []);
  });

  it('is readable up to the last complete line if the run was killed', async () => {
    const folder = join(top, 'killed');
    await written(folder);
    const { file } = await readRun(undefined, folder);
    writeFileSync(file, readFileSync(file, 'utf8').slice(0, -10));
    const { events } = await readRun(undefined, folder);
    assert.deepEqual(
      events.map(({ event }) => event.type),
      ['run', 'warning'],
    );
  });

  it('has the next number, also if several runs start at the same time, and replaces the oldest of 200', async () => {
    const folder = join(top, 'many');
    mkdirSync(folder);
    for (let id = 1; id <= 200; id += 1) writeFileSync(join(folder, `${id}.ndjson`), '');
    writeFileSync(join(folder, 'notes.txt'), '');
    await Promise.all([written(folder), written(folder), written(folder)]);
    const ids = await runIds(folder);
    assert.deepEqual([ids.length, ids[0], ids.at(-1)], [200, 4, 203]);
    assert.ok(readdirSync(folder).includes('notes.txt'));
  });

  it('removes a large journal after the next run, and none of the others for it', async () => {
    const folder = join(top, 'large');
    for (let run = 0; run < 3; run += 1) await written(folder);
    truncateSync(join(folder, '2.ndjson'), 20 * 1024 ** 2);
    truncateSync(join(folder, '3.ndjson'), 1100 * 1024 ** 2);
    await written(folder);
    assert.deepEqual(await runIds(folder), [1, 2, 3, 4]);
    await assert.rejects(readRun('3', folder), { what: /the line is too long/ });
    await written(folder);
    assert.deepEqual(await runIds(folder), [1, 2, 4, 5]);
  });

  it('gives the reason if it cannot be written, and no error during the run', async () => {
    const file = join(top, 'file');
    writeFileSync(file, '');
    assert.match((await written(file))?.message ?? '', /EEXIST|ENOTDIR/);
  });

  it('is refused if it is unknown, no journal, or of a newer version', async () => {
    const folder = join(top, 'refused');
    mkdirSync(folder);
    await assert.rejects(readRun(undefined, folder), { kind: 'input', what: `no runs in ${folder}` });
    writeFileSync(join(folder, '7.ndjson'), '{"type":"journal","version":2,"program":"9.0.0"}\n');
    await assert.rejects(readRun('6', folder), { what: `no run 6 in ${folder}` });
    await assert.rejects(readRun('7', folder), {
      what: 'the journal has the format 2, but this ts-play reads 1',
      next: 'use ts-play 9.0.0 or later',
    });
    writeFileSync(join(folder, '8.ndjson'), '{"type":"run"}\n');
    await assert.rejects(readRun('8', folder), { what: /^not the journal of a run/ });
    writeFileSync(
      join(folder, '9.ndjson'),
      `${JSON.stringify({ type: 'journal', version: 1, ...START })}\nbroken\n`,
    );
    await assert.rejects(readRun('9', folder), { where: { file: join(folder, '9.ndjson'), line: 2 } });
  });
});
