import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const { HOST_ROWS } = await import(join(packageRoot, 'spec/runner/host-rows.mjs'));
const { hasTestsIn } = await import(join(packageRoot, 'spec/runner/tiers.mjs'));

describe('spec/host-specs.mjs @ci', () => {
  it('has a run in CI for each shipped playbook', () => {
    const rows: readonly { key: string; playbooks?: string[] }[] = HOST_ROWS;
    const covered = rows.flatMap(({ key, playbooks = [] }) => (hasTestsIn(key, ['ci']) ? playbooks : []));
    const files = readdirSync(join(packageRoot, 'playbooks'), { recursive: true, encoding: 'utf8' });
    const shipped = files.filter((file) => !file.startsWith('templates'));
    assert.deepEqual([...new Set(covered)].sort(), shipped.sort());
  });
});
