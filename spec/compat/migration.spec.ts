import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseProgress } from '../../roles/domain/migration/progress/progress.ts';
import { hasReached, isSwitch } from '../../roles/domain/migration/progress/switch.ts';
import { describeUnderway } from '../../roles/domain/migration/progress/unfinished.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES } from './site.ts';

/** Whether the value has all that was stored. It may have more. */
function assertWhole(value: unknown, stored: unknown): void {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) assert.deepEqual(value, stored);
  else
    for (const [name, field] of Object.entries(stored)) assertWhole(Reflect.get(Object(value), name), field);
}

for (const release of releasesSince('b3a84e82'))
  describe(`the record of an unfinished migration of the release ${release} @ci`, () => {
    const textOf = (name: string) => readFileSync(join(FIXTURES, release, `migrations/${name}.json`), 'utf8');

    for (const name of ['preparing', 'holding', 'switching', 'moved', 'in-place']) {
      it(`opens whole: ${name}`, () => {
        const { format: _, ...stored } = JSON.parse(textOf(name));
        const progress = parseProgress(textOf(name));
        assertWhole(progress, stored);
        assert.ok(describeUnderway({ progress, vhosts: [] }).join().includes(stored.next));
        assert.equal(isSwitch(progress), name !== 'in-place');
        if (isSwitch(progress))
          assert.equal(hasReached(progress, 'switching'), ['switching', 'moved'].includes(name));
      });
    }
  });
