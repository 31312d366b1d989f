import assert from 'node:assert/strict';
import { line, textBlock } from '../../../lib/index.ts';
import { emptyFolder, meetContract, textCases } from '../../support/local-contract.ts';

describe('textBlock', () => {
  const root = emptyFolder();
  const path = `${root}/f`;
  const [begin, end] = ['# BEGIN ANSIBLE MANAGED BLOCK\n', '# END ANSIBLE MANAGED BLOCK\n'];
  const [old, made] = [`${begin}old\n${end}`, `${begin}$&\n${end}`];
  const want = { path, content: '$&' };
  const crlf = (text: string) => text.replaceAll('\n', '\r\n');

  meetContract(
    root,
    textCases(path, [
      ["takes over Ansible's block, and keeps Latin-1", `\\351\n${old}z`, textBlock(want), `\\351\n${made}z`],
      ['begins on a line of its own (ansible#72055)', 'a', textBlock(want), `a\n${made}`],
      ['finds its block in a file with CRLF', crlf(old), textBlock(want), crlf(made)],
      ['removes further copies', `${old}a\n${made}`, textBlock(want), `a\n${made}`],
      ['removes the block', `a\n${old}z\n`, textBlock({ path, state: 'absent' }), 'a\nz\n'],
      [
        'refuses a marker without its end',
        `${begin}mine\n${old}`,
        textBlock(want),
        /line 1 .* without its partner/,
      ],
      [
        'refuses a marker without its beginning',
        `a\n${end}`,
        textBlock(want),
        /line 2 .* without its partner/,
      ],
      [
        'compares whole markers (ansible-modules-extras#1968)',
        undefined,
        [
          line({ path, line: 'z', create: true }),
          textBlock({ path, content: '1', marker: '#{mark} h2', insertBefore: '^z' }),
          textBlock({ path, content: '2', marker: '#{mark} h', insertBefore: 'top' }),
        ],
        '#BEGIN h\n2\n#END h\n#BEGIN h2\n1\n#END h2\nz\n',
      ],
    ]),
  );

  it('refuses markers that it could not find again (ansible#22668, #29340, #38417)', () => {
    for (const marker of ['# example', '', '\n# {mark}'])
      assert.throws(() => textBlock({ ...want, marker }), /one line with \{mark\}/);
    assert.throws(() => textBlock({ path, content: old }), /contains its marker/);
    assert.throws(() => textBlock({ path }), /needs content/);
  });
});
