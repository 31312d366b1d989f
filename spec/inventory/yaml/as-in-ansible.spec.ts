import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { VarReader } from '../../../lib/connection/var-reader.ts';
import { loadInventory, parseInventory } from '../../../lib/inventory/load.ts';
import { parseExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { readYaml } from '../../../lib/inventory/yaml/yaml-file.ts';
import type { PlayError } from '../../../lib/util/errors.ts';
import { HostViews } from '../../../lib/variables/host-views.ts';
import { taskVars } from '../../../lib/variables/play-vars.ts';
import { Tree } from '../tree.ts';

describe('the files of an Ansible user', () => {
  for (const [text, value] of [
    [
      '[yes, No, ON, off, "no", !!str no, !!bool "yes", y, nO]',
      [true, false, true, false, 'no', 'no', true, 'y', 'nO'],
    ],
    [
      "a:\n  b: \"one\ntwo \\\"\n\n# three\"\nc: 'it''s\nso' # end",
      { a: { b: 'one two "\n# three' }, c: "it's so" },
    ],
    ['a:\n  b: [\n"x]", # it\'s\n{c: 1}\n]\nd: 2', { a: { b: ['x]', { c: 1 }] }, d: 2 }],
    ['a: 5\u00a0km\nb: |\n  ```\n  c:\u00a0d\n', { a: '5\u00a0km', b: '```\nc:\u00a0d\n' }],
  ] as const)
    it(`may have ${JSON.stringify(text)}`, () => assert.deepEqual(readYaml(text, 'f').data, value));

  it('give the word of a boolean to a reader that wants a string', async () => {
    const vars = '{plain: &a No, alias: *a, via: "{{ plain }}", deep: {k: [off, "{{ flag }}"]}, flag: on}';
    const inventory = parseInventory(`all: {hosts: {h: ${vars}}}`, 'f');
    const host = inventory.hosts.get('h') ?? assert.fail();
    const extra = await parseExtraVars(['{extra: yes}'], '.');
    const text = { type: 'string', description: '' } as const;
    const deep = { ...text, type: 'object', additionalProperties: { type: 'array', items: text } } as const;
    const properties = {
      plain: text,
      alias: text,
      via: text,
      extra: text,
      deep,
      flag: { ...text, type: 'boolean' },
    } as const;
    const play = { name: 'p', vars: { type: 'object', additionalProperties: false, properties } } as const;
    assert.deepEqual(taskVars(play, host, new HostViews(inventory, extra)), {
      plain: 'No',
      alias: 'No',
      via: 'No',
      extra: 'yes',
      deep: { k: ['off', 'on'] },
      flag: true,
    });
    assert.equal(new VarReader(host).text(['plain']), 'No');
  });

  it('may have .ini files and broken links in their folders', async () => {
    const tree = new Tree({
      'eu/web.ini': '[web]\nw1 a=1',
      'ec2.ini': '# x\n[ec2]\nregions = all',
      'group_vars/web/b': 'b: 2',
    });
    try {
      symlinkSync('gone.yml', tree.path('group_vars/web/old.yml'));
      const { hosts, warnings } = await loadInventory(tree.folder);
      assert.deepEqual(
        [...hosts.values()].map(({ vars }) => vars),
        [{ a: 1, b: 2 }],
      );
      assert.match(String(warnings), /ec2.ini is ignored.*old.yml is ignored.*link to gone.yml/);
    } finally {
      tree.dispose();
    }
  });

  for (const [text, cause, line] of [
    ['all:\n  vars:\n    a:\u00a01', 'no-break space', 3],
    ['all:\n\u00a0\u00a0hosts:', 'no-break space', 2],
    ['all:\n  vars:\n    a: "x"\u00a0\n', 'no-break space', 3],
    ['[web]\nw1\u00a0a=1', 'no-break space', 2],
    ['[web]\nw1 a=1\u00a0b=2', 'no-break space', 2],
    ['```yaml\nall:\n```', 'Markdown', 1],
    ['```ini\n[web]\nw1\n```', 'Markdown', 1],
    ['[web]\rw1\r', 'carriage return', 1],
    ['# ours\rall:\r  hosts:\r', 'carriage return', 1],
    ['// ours\n{\n"all": {}\n}', 'no comments', 1],
  ] as const)
    it(`are refused with the cause for ${JSON.stringify(text)}`, () =>
      assert.throws(
        () => parseInventory(text, 'f'),
        ({ what, where }: PlayError) => what.includes(cause) && where.line === line,
      ));
});
