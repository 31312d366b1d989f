import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const specs: Record<string, { part: string; playbooks?: string[] }> = JSON.parse(
  readFileSync(join(packageRoot, 'spec/host-specs.json'), 'utf8'),
);
const filesIn = (directory: string) =>
  readdirSync(join(packageRoot, directory), { recursive: true }).map(String);

describe('spec/host-specs.json', () => {
  it('has a run in CI for each shipped playbook', () => {
    const covered = Object.values(specs).flatMap(({ part, playbooks = [] }) =>
      part === 'ci' ? playbooks : [],
    );
    const shipped = filesIn('playbooks').filter((file) => !file.startsWith('templates'));
    assert.deepEqual([...new Set(covered)].sort(), shipped.sort());
  });

  it('assigns each spec on real hosts to a part that `ci` or `rest` runs', () => {
    const files = filesIn('spec/hosts').filter((file) => file.endsWith('.spec.ts'));
    const assigned = Object.entries(specs).filter(([, { part }]) => ['ci', 'rare', 'long'].includes(part));
    assert.deepEqual(
      assigned.map(([name]) => name).sort(),
      files.map((file) => basename(file, '.spec.ts')).sort(),
    );
  });
});
