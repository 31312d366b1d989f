import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_DEPTH } from '../../lib/connection/ssh/config/config-file.ts';
import { BOUNDS as UNDO } from '../../lib/features/undo/store/store.ts';
import { MAX_OUTPUT } from '../../lib/host/shell.ts';
import { MAX_HOSTS } from '../../lib/inventory/sources/ranges.ts';
import { CONTENT_LIMIT, DIFF_LIMIT } from '../../lib/tasks/files/support/content.ts';
import { MAX_ENTRIES } from '../../lib/tasks/transfers/tree/source.ts';
import { LIMITS } from '../../lib/util/limits.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { MAX_LINES } from '../../lib/util/text/diff.ts';
import { MAX_VALUES } from '../../lib/util/yaml-limits.ts';

const ALL = {
  ...LIMITS,
  MAX_VALUES,
  MAX_HOSTS,
  MAX_DEPTH,
  MAX_ENTRIES,
  CONTENT_LIMIT,
  DIFF_LIMIT,
  MAX_LINES,
  MAX_OUTPUT,
  undoPaths: UNDO.paths,
  undoFree: UNDO.free * 1024,
};

/** How the row of each limit begins. */
const ROWS: Readonly<Record<keyof typeof ALL, string>> = {
  nesting: 'levels of lists',
  MAX_VALUES: 'values of a YAML file',
  hosts: 'hosts of an inventory',
  MAX_HOSTS: 'hosts of a range',
  templateLength: 'characters of a template',
  templateItems: 'items from',
  templateValue: 'size of one value',
  templateValues: 'size of all values',
  templateIterations: 'loop iterations',
  MAX_DEPTH: 'levels of `Include`',
  MAX_ENTRIES: 'entries of a directory',
  CONTENT_LIMIT: '`content`',
  editedFile: 'an edited file',
  DIFF_LIMIT: 'a file with a diff',
  MAX_LINES: 'lines of a diff',
  MAX_OUTPUT: 'output of the facts',
  outputLines: 'recorded lines',
  outputSize: 'recorded text',
  outputLine: 'one recorded line',
  runOutput: 'recorded output of a run',
  lastLines: 'lines kept per task',
  wholeJournal: 'a journal that is read',
  journals: 'number of journals',
  journalsSize: 'size of all journals',
  undoPaths: 'paths below one directory',
  undoFree: 'disk space that records',
};

describe('docs/reference/limits.md', () => {
  it('has each limit with the value that the code uses, and no other', () => {
    const page = readFileSync(join(packageRoot, 'docs/reference/limits.md'), 'utf8');
    const stated = [...page.matchAll(/^\| (.+) \| ([\d,]+) ?(\w*) \|/gm)].map(
      ([, what = '', digits = '', unit = '']) => [
        Object.entries(ROWS).find(([, start]) => what.startsWith(start))?.[0] ?? what,
        Number(digits.replaceAll(',', '')) * 1024 ** ['', 'KiB', 'MiB', 'GiB'].indexOf(unit),
      ],
    );
    assert.deepEqual(Object.fromEntries(stated), ALL);
  });
});
