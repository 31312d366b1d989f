// A joint script that makes all its changes at once, and so can't stop between two of them.

import type { ApplyOptions } from '../../../host/session-options.ts';
import { lines, sh } from '../../../util/sh.ts';
import type { Planned } from './joint.ts';
import type { TaskGroup } from './task-group.ts';

/** What each change adds to the time limit. */
const SECONDS = 60;

const defineReports = sh`begin_transaction() { echo begun; }
show_output() { sed 's/^/output /'; }
fail_item() {
  sed 's/^/error /'; made=0
  while [ "$made" -lt "$1" ]; do echo "made $made"; made=$((made + 1)); done
  echo "failed $1"; exit
}`;

type Sequence = NonNullable<ApplyOptions['sequence']>;

/** The joint script of these members. If it is a transaction, it reports its own failure, which no other script could repeat. */
export function asTransaction(sequence: Sequence, members: readonly Planned[], group: TaskGroup): Sequence {
  const rest = members.slice(1).filter(({ sent }) => sent);
  const [first] = rest;
  if (first?.sent?.apply.joint?.transaction === undefined) return sequence;
  const errors: string[] = [];
  return {
    ...sequence,
    seconds: SECONDS * rest.length,
    parts: sequence.parts.map((part) =>
      part.id === 'apply.joint' ? { ...part, script: lines(defineReports, part.script) } : part,
    ),
    take(id, stream, line, raw) {
      if (id !== 'apply.joint' || stream !== 'stdout') return sequence.take(id, stream, line, raw);
      const failed = rest[Number(/^failed (\d+)$/.exec(raw)?.[1])];
      // From then on, a timeout is the failure of the first item.
      if (raw === 'begun') group.put('found', first.index, first.reply);
      else if (raw.startsWith('output ')) group.print(first.index, stream, line.slice('output '.length));
      else if (raw.startsWith('error ')) errors.push(raw.slice('error '.length));
      else if (failed) {
        group.put('found', failed.index, failed.reply);
        group.put('apply', failed.index, { code: 1, stdout: '', stderr: errors.join('\n') });
      }
      return sequence.take(id, stream, line, raw);
    },
  };
}
