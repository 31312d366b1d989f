import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasesSince } from './releases.ts';
import { FIXTURES } from './site.ts';
import { type Result, resultOf } from './strict-cases.ts';

for (const release of releasesSince('0a0234e4'))
  describe(`a strict project from init of the release ${release}`, function () {
    this.timeout(180_000);
    const { results }: { results: Readonly<Record<string, Result>> } = JSON.parse(
      readFileSync(join(FIXTURES, release, 'strict.json'), 'utf8'),
    );

    for (const [name, recorded] of Object.entries(results))
      it(`gives the same result for ${name}`, () => {
        const result = resultOf(name, release);
        // A new rule may add a warning, but must change nothing else.
        const warnings = result.warnings.filter((code) => recorded.warnings.includes(code));
        assert.deepEqual({ ...result, warnings }, recorded);
      });
  });
