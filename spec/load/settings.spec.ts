import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkedSettings, settingNames, settingsIn, variableOf } from '../../lib/load/settings.ts';
import { packageRoot } from '../../lib/util/package.ts';

describe('the settings of a project @ci', () => {
  it('are read from environment variables with their types', () => {
    const env = {
      TS_PLAY_INVENTORY: 'web1,web2',
      TS_PLAY_FORKS: '50',
      TS_PLAY_BECOME: 'true',
      TS_PLAY_BECOME_USER: 'app',
      TS_PLAY_VAULT_ID: 'dev@prompt, ~/.vault',
      TS_PLAY_OUTPUT: '',
    };
    assert.deepEqual(settingsIn(env), {
      inventory: ['web1,web2'],
      forks: 50,
      become: true,
      becomeUser: 'app',
      vaultId: ['dev@prompt', '~/.vault'],
    });
    assert.throws(() => settingsIn({ TS_PLAY_FORKS: 'many' }), {
      what: 'TS_PLAY_FORKS must be a whole number above 0, but it is "many"',
    });
    assert.throws(() => settingsIn({ TS_PLAY_BECOME: 'yes' }), /TS_PLAY_BECOME must be true or false/);
  });

  const where = { file: 'ts-play.config.ts' };
  for (const [title, given, error] of [
    [
      'an unknown name',
      { inventroy: 'x' },
      { what: 'unknown setting "inventroy"', next: 'did you mean "inventory"?' },
    ],
    [
      'a value of another type',
      { forks: '5' },
      { what: 'the setting "forks" must be a whole number above 0' },
    ],
    [
      'an unknown output',
      { output: 'xml' },
      { what: "the setting \"output\" must be 'live' or 'plain' or 'json'" },
    ],
    ['an empty list', { inventory: [] }, { what: /"inventory" must be a string or a list of strings/ }],
    ['no settings', undefined, { what: 'the configuration has no settings' }],
  ] as const) {
    it(`are refused with ${title}`, () =>
      assert.throws(() => checkedSettings(given, () => where), { kind: 'input', where, ...error }));
  }

  it('are all documented, with their variables', () => {
    const text = readFileSync(join(packageRoot, 'docs/reference/cli.md'), 'utf8');
    for (const name of settingNames)
      assert.match(text, new RegExp(`^\\| \`${name}\` \\| .*\`${variableOf(name)}\``, 'm'));
  });
});
