import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasesSince } from './releases.ts';
import { FIXTURES } from './site.ts';
import { type Result, resultOf } from './strict-cases.ts';

const CI_CASES: Readonly<Record<string, readonly string[]>> = {
  '0a0234e4': ['failed-play', 'partial-map', 'guessed-mode', 'unknown-group'],
  '76c2a492': ['failed-play', 'partial-map', 'own-playbook', 'failed-once'],
  af848bc3: ['failed-guard', 'allowed-turn'],
  '77a4931f': ['failed-guard-part', 'unconfirmed-removal'],
};

for (const release of releasesSince('0a0234e4'))
  describe(`a strict project from init of the release ${release} @full`, function () {
    this.timeout(180_000);
    const { results }: { results: Readonly<Record<string, Result>> } = JSON.parse(
      readFileSync(join(FIXTURES, release, 'strict.json'), 'utf8'),
    );

    for (const [name, recorded] of Object.entries(results))
      it(`gives the same result for ${name}${CI_CASES[release]?.includes(name) ? ' @ci' : ''}`, () => {
        const result = resultOf(name, release);
        // A new rule may add a warning, but must change nothing else.
        const warnings = result.warnings.filter((code) => recorded.warnings.includes(code));
        assert.deepEqual({ ...result, warnings }, recorded);
      });
  });
