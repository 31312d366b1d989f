// A joint script that reports the replies of its items, as a change sequence does.

import type { ApplyOptions } from '../../../host/session-options.ts';
import { lines, sh } from '../../../util/sh.ts';
import { jointOf, type Planned } from './joint.ts';
import type { TaskGroup } from './task-group.ts';

type Sequence = NonNullable<ApplyOptions['sequence']>;

/** The payload defines `is_accepted` for the probe after the first change. */
const defineMayBegin = sh`may_begin() { code=0; is_accepted 0; }`;

export function hasOwnReplies(members: readonly Planned[]): boolean {
  return members.at(-1)?.sent?.apply.joint?.reportsReplies === true;
}

/** The joint script of these members, whose replies go to their tasks. */
export function withOwnReplies(
  sequence: Sequence,
  [first, ...rest]: readonly Planned[],
  group: TaskGroup,
): Sequence {
  const items = rest.filter(jointOf);
  const errors: string[] = [];
  return {
    ...sequence,
    parts: sequence.parts.map((part) =>
      part.id === 'apply.joint'
        ? {
            ...part,
            script: lines(defineMayBegin, part.script),
            onBegin(frames) {
              const [apply, left] = [frames.reply('apply'), frames.reply('left.first')];
              if (first && apply) group.put('apply', first.index, apply);
              if (first && left) group.put('left', first.index, left);
            },
          }
        : part,
    ),
    take(id, stream, line, raw) {
      if (id !== 'apply.joint') return false;
      const [start = '', word, at] = (stream === 'stdout' && /^(\w+) (\d+) /.exec(raw)) || [];
      const [index, text] = [items[Number(at)]?.index, raw.slice(start.length)];
      if (index === undefined) return true;
      // The last task waits for the end of the payload, and gets the probe there.
      const isLeft = word === 'left' && index !== items.at(-1)?.index;
      if (word === 'found' || isLeft) group.put(word, index, { code: 0, stdout: text, stderr: '' });
      if (word === 'apply')
        group.put(word, index, { code: Number(text), stdout: '', stderr: errors.splice(0).join('\n') });
      if (word === 'stderr') {
        errors.push(text);
        group.print(index, word, line.slice(start.length));
      }
      return true;
    },
  };
}
