// Lets the host verify a small tree by itself.
import { type Expectation, INLINE_UPLOAD_LIMIT } from '../../../model/task.ts';
import { lines, sh } from '../../../util/sh.ts';
import { octal } from '../../files/support/attributes.ts';
import { newEntry } from '../../files/support/entry.ts';
import { expectedEntry } from '../../support/expected.ts';
import { defaultMode, type SourceEntry } from './source.ts';
import type { TreeState } from './state.ts';
import { type TreeWant, wantedAttributes } from './want.ts';

/** The test takes quadratic time. */
const MAX_ENTRIES = 100;

export function isSmallTree(source: readonly SourceEntry[]): boolean {
  return (
    source.length <= MAX_ENTRIES && source.reduce((sum, { size }) => sum + size, 0) <= INLINE_UPLOAD_LIMIT
  );
}

/** The condition on the output of `treeFact` after the change. */
export function expectedTree(
  { found }: TreeState,
  want: TreeWant,
  source: readonly SourceEntry[],
): Expectation | undefined {
  // Only a new directory can have no other names.
  if (want.delete && found.size > 0) return undefined;
  const rows = source.map((each) => {
    const { name, type } = each;
    if (type === 'link') return sh`next ${name}`;
    const before = found.get(name)?.entry ?? newEntry(type, defaultMode(each));
    const { mode = octal(before.mode), ...owners } = wantedAttributes(want, each, before);
    return sh`next ${name}; case $row in ${expectedEntry(type, before, { ...owners, mode })}) ;; *) exit 1 ;; esac`;
  });
  const sums = source.map(({ type, content }) => (type === 'file' ? `${content}\n` : ''));
  const links = source.map(({ type, name, content }) =>
    type === 'link' ? `\n${name}//${content}\n.//>` : '',
  );
  return {
    test: lines(
      sh`nl=${'\n'}; rest=\${answer#*"$nl//entries$nl"}
next() {
  row=\${rest%%"$nl"*} rest=\${rest#*"$nl"}; name=\${rest%%"$nl"*} rest=\${rest#*"$nl"}
  [ "\${name#*:}" = "$1//" ] || exit 1
}`,
      ...rows,
      sh`case $rest in ${`//sums\n${sums.join('')}//links${links.join('')}`}*) ;; *) exit 1 ;; esac`,
    ),
  };
}
