import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { sh } from '../../lib/util/sh.ts';
import { corpus, tagArguments, userSh, warningsOf } from '../util/sh-corpus/judge.ts';
import { RELEASES } from './releases.ts';
import { areExact, type Case, cases, RECORD, type Rendering, render } from './sh-record.ts';

interface Recorded extends Rendering {
  readonly releases: readonly string[];
  readonly isExact: boolean;
}

describe('sh compared with each release @ci', () => {
  const { renderings } = JSON.parse(readFileSync(RECORD, 'utf8')) as { renderings: readonly Recorded[] };
  const recordOf = ({ template, value }: Case) =>
    renderings.filter((each) => each.template === template && each.value === value);

  it('has a record of every release for every line of the corpus', () => {
    for (const each of cases()) {
      const recorded = new Set(recordOf(each).flatMap(({ releases }) => releases));
      assert.deepEqual(
        recorded,
        new Set(RELEASES),
        `run node spec/compat/record-sh.mjs for ${each.template}`,
      );
    }
  });

  it('delivers every value that a release delivered exactly, or warns for the lines of warned.txt', () => {
    const changed = renderings
      .filter(({ isExact }) => isExact)
      .map((each) => ({ ...each, script: render(sh, each) }))
      .filter((today) => !recordOf(today).some(({ script, isExact }) => isExact && script === today.script));
    const exact = areExact(changed);
    const hasWarning = ({ template, value }: Case) =>
      corpus('warned').includes(template) &&
      warningsOf(() => userSh(...tagArguments(template, value))) !== '';
    assert.deepEqual(
      changed.filter((each, index) => !exact[index] && !hasWarning(each)),
      [],
    );
  });
});
