import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runFile } from '../../lib/journal/folder.ts';
import { listRuns } from '../../lib/journal/list.ts';
import { journalWriter } from '../../lib/journal/write.ts';
import { START } from '../support/recorded-run.ts';

describe('the list of runs', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-list-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  async function record(text: string): Promise<void> {
    const journal = journalWriter(folder, () => ({ ...START, playbook: text }));
    journal.take({ at: 0, event: { type: 'warning', text: 'earlier' } });
    journal.take({ at: 7, event: { type: 'warning', text } });
    await journal.end();
  }
  const listed = async () => (await listRuns(folder)).map(({ start, last }) => [start.playbook, last?.at]);

  it('reads first and last lines of any length', async () => {
    const texts = [1, 3000, 50_000].map((length) => 'ü'.repeat(length));
    for (const text of texts) await record(text);
    assert.deepEqual(await listed(), texts.map((text) => [text, 7]).reverse());
  });

  it('skips the unfinished line of a killed run, wherever a block begins', async () => {
    const lengths = [4096, 65_536].flatMap((block) => [block - 2, block - 1, block]);
    for (const [index, length] of lengths.entries()) {
      await record('site.ts');
      appendFileSync(runFile(folder, index + 1), 'x'.repeat(length));
    }
    assert.deepEqual(
      await listed(),
      lengths.map(() => ['site.ts', 7]),
    );
  });
});
