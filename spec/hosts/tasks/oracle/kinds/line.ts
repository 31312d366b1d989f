import { line } from '../../../../../lib/index.ts';
import { chance, pick, several } from '../../../../oracle/random.ts';
import type { Kind } from '../kind.ts';
import { attributes, maybe, PATH, refusal, replacing, startingFile } from '../paths.ts';

const ROWS = ['a=1', 'a=2', '#a=1', ' a=2', 'a=2 ', 'b=1', '[main]', '', 'é=$& \\n', 'A=1'];
const PATTERNS = ['^a=', '^#?\\s*a=', '1$', '^\\[main\\]', '^$', 'nowhere', 'é', '(?i)^a=1', '\\Aa='];

export const lineKind: Kind = {
  name: 'line',
  weight: 20,
  make(random) {
    const text = several(random, 6, () => pick(random, ROWS)).join('\n') + (chance(random, 0.85) ? '\n' : '');
    const [wanted, match, anchor] = [
      pick(random, ROWS),
      maybe(random, PATTERNS, 0.6),
      pick(random, PATTERNS),
    ];
    const edit = pick<Partial<Parameters<typeof line>[0]>>(random, [
      { line: wanted, match },
      { line: wanted, match, insertAfter: pick(random, [anchor, anchor, 'EOF']) },
      { line: wanted, match, insertBefore: pick(random, [anchor, anchor, 'BOF']) },
      { line: maybe(random, ROWS), match, state: 'absent' },
      {
        line: pick(random, ['\\1=9', '\\g<1>=\\2', '\\g<key>\t= 9']),
        match: '^#?(?P<key>a)\\s*=(.*)',
        backrefs: true,
      },
    ]);
    const want = {
      path: PATH,
      create: chance(random, 0.5),
      ...(chance(random, 0.3) && attributes(random)),
      ...edit,
    };
    const { match: regexp, insertAfter: insertafter, insertBefore: insertbefore, ...same } = want;
    return {
      given: startingFile(random, text),
      ansible: { module: 'lineinfile', args: { ...same, regexp, insertafter, insertbefore } },
      tasks: () => line(want),
    };
  },
  deliberate: {
    ...replacing,
    'a newline is added before appending to an unterminated last line': ({ key, before, ours, ansible }) =>
      key.startsWith('content') &&
      !before[key]?.endsWith('\n') &&
      ours.state[key] === `${before[key]}\n${ansible.state[key]?.slice(before[key]?.length)}`,
    'an edit that is not idempotent is rejected': refusal(/a second run would change/),
    'a replaced last line gets no newline if it had none': ({ key, before, ours, ansible }) =>
      key.startsWith('content') &&
      !before[key]?.endsWith('\n') &&
      ansible.state[key] === `${ours.state[key]}\n`,
    '`line` removes both matching lines and identical lines': ({ key, args, ours, ansible }) =>
      args['state'] === 'absent' &&
      args['line'] !== undefined &&
      key.startsWith('content') &&
      ours.state[key] ===
        `file ${ansible.state[key]?.slice(5).replace(/.*\n?/g, (row) => (Buffer.from(row, 'latin1').toString().replace('\n', '') === args['line'] ? '' : row))}`,
    '`create` creates the file even if `backrefs` adds no line': ({ args, before, ours }) =>
      Boolean(args['backrefs'] && args['create']) &&
      !('content d/f' in before) &&
      ours.state['content d/f'] === 'file ',
  },
};
