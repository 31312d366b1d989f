// Users write the text of `sh` into files and crontabs, so other quoting changes their hosts even if it means the same.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sh } from '../../lib/util/sh.ts';
import { corpus, SPECIAL, tagArguments } from '../util/sh-corpus/judge.ts';
import { FIXTURES } from './site.ts';

const SNAPSHOT = join(FIXTURES, 'sh.json');

/** The script, or null if the value is rejected. */
function render(template: string, value: string): string | null {
  try {
    return sh(...tagArguments(template, value)).reveal();
  } catch (thrown) {
    if (String(thrown).includes("can't be quoted")) return null;
    throw thrown;
  }
}

describe('the quoting of sh @ci', () => {
  it('is the one in sh.json, which UPDATE_SH=1 rewrites', () => {
    const rows = ['data', 'launchers', 'warned', 'interpreters'].flatMap((file) => {
      const values = ['Ann Lee', file === 'interpreters' ? 'page?lang=en' : SPECIAL];
      return corpus(file).map((template) => [template, ...values.map((value) => render(template, value))]);
    });
    if (process.env['UPDATE_SH'])
      writeFileSync(SNAPSHOT, `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]\n`);
    assert.deepEqual(rows, JSON.parse(readFileSync(SNAPSHOT, 'utf8')));
  });
});
