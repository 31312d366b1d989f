// Changes that each add a line to a file. A joint script makes them in order, and writes the file once.

import type { JointApply } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { replaceFile } from '../files/support/replace.ts';
import { silent } from './in-order.ts';

interface Appended {
  readonly path: string;
  readonly line: string;
  /** The sha256 of the file without this line and the later ones. */
  readonly expect?: string;
  /** Fails if the state is no longer as it was found. */
  readonly guard?: Script;
  /** Makes the rest of the change, and verifies it. */
  readonly change: Script;
  /** Follows the write. */
  readonly finish?: Script | undefined;
}

export function appendedLine(item: Appended): JointApply {
  return { item, script, minimum: 2 };
}

/** The file gets the lines of the changes that have succeeded, and only then they are reported. */
const script: JointApply['script'] = (all, around) => {
  const items = all as readonly Appended[];
  const starts = [...items.keys()].filter((at) => items[at]?.path !== items[at - 1]?.path);
  return lines(
    ...starts.flatMap((start, at) => {
      const own = items.slice(start, starts[at + 1]);
      const changes = own.map(({ guard, change }, i) =>
        lines(guard && silent(guard), around(start + i, silent(change))),
      );
      return own.slice(0, 1).map(({ path, expect, finish }) => {
        const content = sh`{ if [ -s ${path} ]; then cat ${path}; [ -z "$(tail -c 1 ${path})" ] || echo; fi
printf '%s\n' ${own.map(({ line }) => line)} | sed "$count"q; } >"$candidate"`;
        return lines(
          expect !== undefined && sh`now=$(sha256sum <${path}); [ "\${now%% *}" = ${expect} ]`,
          sh`changes() {`,
          ...changes,
          sh`}
set +e; made=$(set -e; changes); set -e
count=$(printf '%s\n' "$made" | grep -c '^made ')`,
          replaceFile({ path, content, attributes: {}, expect }),
          finish,
          sh`printf '%s\n' "$made"; [ "$count" = ${own.length} ]`,
        );
      });
    }),
  );
};
