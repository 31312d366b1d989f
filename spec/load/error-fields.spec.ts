import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Workplace } from '../cli/command.ts';

describe('loading TypeScript in a program @ci', () => {
  it('leaves the fields of Error unchanged', async () => {
    const place = new Workplace();
    try {
      place.write({
        'hosts.ts': 'export default (): object => ({ all: { hosts: { here: null } } });',
        'program.mjs': `import { loadInventory } from '${new URL('../../dist/bundle/index.js', import.meta.url).href}';
          const { prepareStackTrace } = Error;
          await loadInventory(${JSON.stringify(place.path('hosts.ts'))});
          process.stdout.write([Error.prepareStackTrace === prepareStackTrace, Error.stackTraceLimit].join());`,
      });
      assert.equal(
        execFileSync(process.execPath, [place.path('program.mjs')], { encoding: 'utf8' }),
        'true,10',
      );
    } finally {
      await place.dispose();
    }
  });
});
