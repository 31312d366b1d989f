import { iniSetting, lines, replace, sh, textBlock } from '../../../../../lib/index.ts';
import { chance, pick, type Random, several } from '../../../../oracle/random.ts';
import type { Kind } from '../kind.ts';
import { history, maybe, PATH as path, refusal, replacing, startingFile } from '../paths.ts';

const rows = (random: Random, choices: readonly string[], most = 4) =>
  several(random, most, () => `${pick(random, choices)}\n`).join('');

export const textBlockKind: Kind = {
  name: 'textBlock',
  weight: 5,
  make(random) {
    const [begin, end] = ['# BEGIN ANSIBLE MANAGED BLOCK\n', '# END ANSIBLE MANAGED BLOCK\n'];
    const old = pick(random, ['', '', `${begin}a\n${end}`, `${begin}old\n${end}`, ';BEGIN\n;END\n', begin]);
    const text = rows(random, ['a', 'b', '']) + old + rows(random, ['a', 'é']) + pick(random, ['', 'z']);
    const content = pick(random, ['a', 'a\n', '  $1 \\1\n\nb\n\n', '']);
    const same = { path, marker: maybe(random, [';{mark}']), state: maybe(random, ['absent'], 0.2) };
    const insertAfter = maybe(random, ['^a', 'nowhere']);
    const insertBefore = insertAfter ? undefined : maybe(random, ['^a', '^$']);
    return {
      given: startingFile(random, text),
      ansible: {
        module: 'blockinfile',
        args: { ...same, block: content, insertafter: insertAfter, insertbefore: insertBefore },
      },
      tasks: () => textBlock({ ...same, content, insertAfter, insertBefore }),
    };
  },
  deliberate: {
    ...replacing,
    'an unpaired block marker is an error': refusal(/without its partner/),
    'removing a block that is not there changes nothing': ({ args, ours }) =>
      ours.status === 'ok' &&
      (args['state'] === 'absent' || args['block'] === '') &&
      !ours.state['content d/f']?.endsWith('\n'),
  },
};

export const replaceKind: Kind = {
  name: 'replace',
  weight: 5,
  make(random) {
    const [match, text] = pick<readonly [string, string]>(random, [
      ['^a=(\\d)$', 'c=\\1'],
      ['^#\\s*', ''],
      ['1\\n', '$&\\t\\n'],
      ['(a)|(b)', '\\\\'],
      ['^(b.*)$', '# \\g<1>'],
      ['(?i)A=(?P<n>.)', '\\g<n>'],
      ['a', 'aa'],
    ]);
    const same = {
      path,
      after: maybe(random, ['\\[s\\]', '#.*?b'], 0.3),
      before: maybe(random, ['\\[t\\]'], 0.3),
    };
    return {
      given: startingFile(random, rows(random, ['a=1', 'a=2', '# a=1', 'b=é', '[s]', '[t]', ''], 12)),
      ansible: { module: 'replace', args: { ...same, regexp: match, replace: text } },
      tasks: () => replace({ ...same, match, with: text }),
    };
  },
  deliberate: {
    ...replacing,
    'an edit that is not idempotent is rejected': refusal(/a second run would change/),
    '`replace` fails if `after` or `before` does not match': refusal(/"(after|before)" does not match/),
  },
};

export const iniSettingKind: Kind = {
  name: 'iniSetting',
  weight: 5,
  make(random) {
    const body = () =>
      rows(random, ['kk = 1', '', '# note']) +
      pick(random, ['', 'k = 1\n', 'k=3\nk = 4\n', ';k = 5\n']) +
      rows(random, ['z=1', '']);
    const text = `${body()}[s]\n${body()}[t]\n${body()}`;
    const same = {
      path,
      section: pick(random, ['s', 't', 'new', '']),
      state: maybe(random, ['absent'], 0.25),
    };
    const values = pick(random, [['1'], ['2'], ['a = b ;c'], ['é']]);
    const isTight = values[0] !== '1' && chance(random, 0.3);
    return {
      given: lines(sh`mkdir d; printf %s ${text} >${path}`, history(random, path)),
      ansible: {
        module: 'community.general.ini_file',
        args: { ...same, option: 'k', values, no_extra_spaces: isTight },
      },
      tasks: () => iniSetting({ ...same, key: 'k', value: values, separator: isTight ? '=' : ' = ' }),
    };
  },
  deliberate: replacing,
};
