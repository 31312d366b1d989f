import assert from 'node:assert/strict';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { PlayError } from '../../../lib/util/errors.ts';

const read = (text: string) => parseInventory(text, 'hosts');
const varsOf = (text: string, host = 'web1') => ({ ...read(text).hosts.get(host)?.vars });

describe('an inventory in INI', () => {
  it('has hosts, groups, children and variables, in any order', () => {
    const { hosts, groups } = read(`
lonely:2222   # a comment
; another one
[site:children]
web
db

[site:vars]
who = site
[web]
web[01:02].example.org  ansible_host=192.0.2.1 rack="two left" # first
web02.example.org late=yes

[db]  # databases
db1
[web:vars]
who=web
ansible_group_priority = 10
`);
    assert.deepEqual(Object.fromEntries(groups), {
      all: ['lonely', 'web01.example.org', 'web02.example.org', 'db1'],
      ungrouped: ['lonely'],
      site: ['web01.example.org', 'web02.example.org', 'db1'],
      web: ['web01.example.org', 'web02.example.org'],
      db: ['db1'],
    });
    assert.deepEqual(Object.fromEntries([...hosts].map(([name, { vars }]) => [name, { ...vars }])), {
      lonely: { ansible_port: 2222 },
      'web01.example.org': { who: 'web', ansible_host: '192.0.2.1', rack: 'two left' },
      'web02.example.org': { who: 'web', ansible_host: '192.0.2.1', rack: 'two left', late: 'yes' },
      db1: { who: 'site' },
    });
  });

  it('reads values as Python literals, after the shell has removed quotes', () => {
    assert.deepEqual(
      varsOf(`web1 a=5 b="5" c='"5"' d=True e=true f=[1,2] g="['x', 1]" h= i=a\\ b k=x=y l="" m=0777 j=a#b`),
      {
        a: 5,
        b: 5,
        c: '5',
        d: true,
        e: 'true',
        f: [1, 2],
        g: ['x', 1],
        h: '',
        i: 'a b',
        j: 'a',
        k: 'x=y',
        l: '',
        m: '0777',
      },
    );
    assert.deepEqual(varsOf(`[all:vars]\na = 'x y'\nb = x "y"\nc = 5 # five\nd =\n[w]\nweb1`), {
      a: 'x y',
      b: 'x "y"',
      c: 5,
      d: '',
    });
  });

  it('warns about a comment that belongs to the value', () => {
    const { hosts, warnings } = read('web1\n[all:vars]\nuser = eve # the admin\n');
    assert.equal(hosts.get('web1')?.vars['user'], 'eve # the admin');
    assert.match(warnings?.join('\n') ?? '', /^the value of user \(hosts:3\) includes the text after #/);
    assert.deepEqual(read('web1\n[all:vars]\nmotd = "a # b"\n').warnings ?? [], []);
  });

  it('keeps the text of a value, so that a schema can give it its type', () => {
    const web1 = read('web1 version=3.10 enabled=true').hosts.get('web1');
    assert.equal(web1?.vars['version'], 3.1);
    assert.equal(web1?.textOf?.('version'), '3.10');
    assert.equal(web1?.textOf?.('enabled'), 'true');
  });

  it('gives the places of hosts and variables', () => {
    const web1 = read('# one\n[web]\n  web1 a=1  b=2\n[web:vars]\nc = 3\n').hosts.get('web1');
    const file = 'hosts';
    assert.deepEqual(web1?.place('b'), { file, line: 3, column: 13 });
    assert.deepEqual(web1?.place('c'), { file, line: 5, column: 1 });
    assert.deepEqual(web1?.place('missing'), { file, line: 3, column: 3 });
  });

  it('is recognised by its content', () => {
    for (const text of [
      'localhost',
      'web1\nweb2 a="b: c"',
      'web1 # one: a',
      '10.0.0.1:22',
      '[web]\nweb1',
      '[2001:db8::1]:22',
    ])
      assert.equal(read(text).hosts.size > 0, true, text);
    assert.deepEqual([...parseInventory('web1 a=1', 'hosts.yml').hosts.keys()], ['web1']);
    assert.deepEqual([...parseInventory('all:\n  hosts:\n    web1:\n', 'hosts.ini').hosts.keys()], ['web1']);
  });

  const bad: readonly (readonly [title: string, text: string, place: string, what: RegExp, next?: RegExp])[] =
    [
      ['an unknown type of section', '[web:childern]', '1:1', /unknown type/, /did you mean "children"/],
      ['a section with spaces', '[web servers]\nweb1', '1:1', /section \[web servers\] is malformed/],
      [
        'a missing child',
        '[a]\n[mail]\n[site:children]\n  mial',
        '4:3',
        /no group "mial"/,
        /did you mean "mail"/,
      ],
      ['a host as a child', '[a]\nweb1\n[site:children]\nweb1', '4:1', /no group "web1"/, /it is a host/],
      ['variables of a missing group', 'web1\n[web:vars]\na=1', '2:1', /no group "web"/, /declare it/],
      ['a group in itself', '[a:children]\nb\n[b:children]\na', '4:1', /can't be a child/],
      ['a word after a host', 'web1 a=1 web2', '1:10', /"web2" is not a variable/, /separate line/],
      ['spaces around =', 'web1 a = 1', '1:6', /"a" is not a variable/, /without spaces around =/],
      ['an open quote', '[web]\nweb1 a="b', '2:1', /a quote \("\) is not closed/],
      [
        'a host among variables',
        '[web]\n[web:vars]\nweb1',
        '3:1',
        /without name=value/,
        /begin a new section/,
      ],
      ['a variable among children', '[w]\n[web:children]\nw a=1', '3:1', /not the name of a group/],
      ['a malformed range', '[web]\n web[2:1]', '2:2', /range .* malformed/],
      ['a line of YAML', '[web]\nweb1\nweb2:', '3:1', /"web2:" is not a host name/, /one format/],
      ['a large number', 'web1 id=9007199254740993', '1:6', /too large/],
    ];
  for (const [title, text, place, what, next] of bad) {
    it(`refuses ${title}`, () => {
      assert.throws(
        () => read(text),
        (error) => {
          assert.ok(error instanceof PlayError);
          assert.match(error.what, what);
          assert.equal(`${error.where.line}:${error.where.column}`, place);
          if (next !== undefined) assert.match(error.next ?? '', next);
          return true;
        },
      );
    });
  }

  it('reports all mistakes of a file in one error', () => {
    assert.throws(
      () => read('web1 x\n[web:x]\nweb2 y\n[db]\ndb1 z'),
      (error: PlayError) => {
        assert.match(error.what, /"x" is not a variable/);
        assert.deepEqual(
          error.others?.map(({ where }) => [where.line, where.column]),
          [
            [2, 1],
            [5, 5],
          ],
        );
        return true;
      },
    );
  });

  it('evaluates templates in values', () => {
    assert.deepEqual(varsOf('web1 base=/opt home="{{ base }}/app" size=2.0 text="{{ size }}"'), {
      base: '/opt',
      home: '/opt/app',
      size: 2,
      text: 2,
    });
  });

  it('reads backslashes in double quotes like a shell', () => {
    assert.deepEqual(varsOf(String.raw`web1 a="x\y" b="x\"y" c="x\\y"`), {
      a: String.raw`x\y`,
      b: 'x"y',
      c: String.raw`x\y`,
    });
  });

  const refused: readonly (readonly [title: string, text: string, what: RegExp, place: string])[] = [
    ['a backslash at the end of a line', 'web1 a=b\\', /nothing follows the backslash/, '1:1'],
    ['a priority that is not a number', '[w]\n[w:vars]\nansible_group_priority=high', /whole number/, '3:1'],
    [
      'a child that only has variables',
      '[site:children]\nweb\n[web:vars]\na=1',
      /there is no group "web"/,
      '3:1',
    ],
  ];
  for (const [title, text, what, place] of refused) {
    it(`refuses ${title}`, () =>
      assert.throws(
        () => read(text),
        (error) =>
          error instanceof PlayError &&
          what.test(error.what) &&
          error.why === undefined &&
          `${error.where.line}:${error.where.column}` === place,
      ));
  }
});
