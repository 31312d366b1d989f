import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Workplace } from '../cli/command.ts';

describe('a relative source in a program that runs in another directory', () => {
  // 10 is the default of Node.js.
  for (const limit of [10, 0])
    it(`is found beside the program with a stackTraceLimit of ${limit}`, async () => {
      const place = new Workplace();
      try {
        place.write({
          'a.j2': 'a={{ 1 + 1 }}\n',
          'b.txt': 'b\n',
          'program.mjs': `import { file, parseInventory, run, template } from '${new URL('../../dist/bundle/index.js', import.meta.url).href}';
            Error.stackTraceLimit = ${limit};
            const tasks = [
              template({ source: 'a.j2', path: ${JSON.stringify(place.path('a'))} }),
              file({ source: 'b.txt', path: ${JSON.stringify(place.path('b'))} }),
            ];
            const inventory = parseInventory('all: { hosts: { here: { ansible_connection: local } } }', 'hosts.yml');
            await run({ plays: [{ name: 'p', hosts: 'all', tasks }] }, { inventory });`,
        });
        execFileSync(process.execPath, [place.path('program.mjs')], { cwd: '/' });
        const written = ['a', 'b'].map((name) => readFileSync(place.path(name), 'utf8'));
        assert.deepEqual(written, ['a=2\n', 'b\n']);
      } finally {
        await place.dispose();
      }
    });
});
