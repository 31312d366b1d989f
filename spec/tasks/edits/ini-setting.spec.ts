import assert from 'node:assert/strict';
import { iniSetting, secret } from '../../../lib/index.ts';
import { emptyFolder, meetContract, runHere, textCases } from '../../support/local-contract.ts';

describe('iniSetting', () => {
  const root = emptyFolder();
  const path = `${root}/f`;
  const want = { path, section: 's', key: 'k', value: 2 };
  const set = iniSetting(want);

  meetContract(
    root,
    textCases(path, [
      [
        'creates the file',
        undefined,
        [set, iniSetting({ path, key: 'top', value: null })],
        'top\n[s]\nk = 2\n',
      ],
      [
        'keeps comments (ansible#81742)',
        '[s]\n;k=0\n\tk=1\n\tkk=1\nk=3\n',
        set,
        '[s]\n;k=0\n\tk = 2\n\tkk=1\n',
      ],
      [
        'sees a header after a BOM (ansible#74153)',
        '\ufeff[ s ] ;c\r\na=1\r\n\r\n[t]\r\nk=2',
        set,
        '\ufeff[ s ] ;c\r\na=1\r\nk = 2\r\n\r\n[t]\r\nk=2',
      ],
      [
        'takes the place of a comment (community.general#10102)',
        '[s]\n  # k = 1\na=1\n',
        set,
        '[s]\nk = 2\na=1\n',
      ],
      ['leaves an equal value', '[s]\nk=2', set, '[s]\nk=2'],
      [
        'replaces a continued value by a list',
        '[s]\nk=a\n  b\nz=1\n',
        iniSetting({ ...want, value: [1, 2], separator: '=' }),
        '[s]\nk=1\nk=2\nz=1\n',
      ],
      [
        'removes a key and a section',
        '[t]\na=1\n[s]\nk=1\n',
        [iniSetting({ ...want, state: 'absent' }), iniSetting({ path, section: 't', state: 'absent' })],
        '[s]\n',
      ],
      ['refuses to choose between sections of one name', '[s]\nk=1\n[s]\nk=3\n', set, /several sections/],
    ]),
  );

  it('shows no secret', async () => {
    const { tasks } = await runHere([iniSetting({ ...want, value: secret('pw-123456') })]);
    assert.deepEqual(tasks[0]?.changes, [{ what: 'file', from: 'absent', to: 'present' }]);
  });

  it('refuses invalid arguments', () => {
    assert.throws(() => iniSetting({ ...want, key: undefined, state: 'absent' }), /needs key/);
    assert.throws(() => iniSetting({ ...want, value: undefined }), /needs value/);
    assert.throws(() => iniSetting({ ...want, value: 'a\nb' }), /single line/);
    assert.throws(() => iniSetting({ ...want, section: '[s]' }), /name of a section/);
    assert.throws(() => iniSetting({ ...want, key: 'a=b' }), /name of a key/);
  });
});
