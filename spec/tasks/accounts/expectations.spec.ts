import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { authorizedKey, group, sh, type Task, type UserWant, user } from '../../../lib/index.ts';
import type { Expectation } from '../../../lib/model/task.ts';
import { orUndefined } from '../../../lib/util/or-undefined.ts';
import { assessed } from '../../support/decisions.ts';
import { publicKey } from '../../support/local-contract.ts';

/** The answers for which a shell finds that the condition holds. */
function accepted(condition: Expectation | undefined, answers: readonly string[]): readonly string[] {
  assert.ok(condition);
  const test = 'test' in condition ? condition.test : sh`case $answer in ${condition}) ;; *) false ;; esac`;
  const script = sh`for answer in ${answers}; do (
${test}
); echo $?; done`;
  const codes = spawnSync('sh', ['-c', script.reveal()], { encoding: 'utf8' }).stdout.split('\n');
  return answers.filter((_, at) => codes[at] === '0');
}

/** The host must accept exactly the answers in which the controller finds nothing to change. */
function agrees(task: Task, before: string, answers: readonly string[]): void {
  const converged = answers.filter((each) => orUndefined(() => assessed(task, each))?.changes.length === 0);
  assert.ok(converged.length > 0 && converged.length < answers.length, task.title);
  assert.deepEqual(accepted(assessed(task, before).expected?.(), answers), converged);
}

describe('the conditions of accounts in a change sequence', () => {
  const ann = (rest = 'home', groups = '5(ann)', row = '5:5:A:/h:/bin/sh', primary = '5(ann)') =>
    `ann:x:${row}\nuid=5(ann) gid=${primary} groups=${groups}\n${rest}`;
  const named = (want: Partial<UserWant>) => user({ name: 'ann', ...want });

  it('verify a group', () => {
    for (const want of [{}, { gid: 7 }, { state: 'absent' } as const])
      agrees(group({ name: 'g', ...want }), 'g:x:1:', ['absent', 'g:x:7:', 'g:x:77:a,b', 'g:7:8:']);
  });

  it('verify each property of a user', () => {
    const rows = ['6:5:A:/h:/bin/sh', '5:5:B:/h:/bin/sh', '5:5:/h:/i:/bin/sh', '5:5:A:/h:/bin/shy'];
    const answers = ['absent', ann(), ann('homeless'), ...rows.map((row) => ann('home', '5(ann)', row))];
    for (const want of [
      { uid: 5 },
      { comment: 'A' },
      { home: '/h' },
      { shell: '/bin/sh' },
      { createHome: true },
    ])
      agrees(named(want), 'absent', answers);
    agrees(named({ state: 'absent' }), ann(), answers);
    const withLines = (...more: string[]) => more.map((line) => ann(`home\n${line}`));
    agrees(named({ passwordHash: '!' }), 'absent', withLines('password same', 'password other'));
    agrees(named({ password: 'a b c' }), 'absent', [ann(), ...withLines('password other')]);
    for (const expires of ['never', '2030-01-01'])
      agrees(named({ expires }), 'absent', withLines('expires ', 'expires 21915', 'expires 219150'));
  });

  it('verify the groups of a user', () => {
    const answers = [
      '4(adm)',
      '4(adm),9(lp)',
      '4(adm),5(ann),9(lp) context=a:s0,c1',
      '9(lp),3(sadm)',
    ].flatMap((groups) =>
      ['4(adm)', '9(lp)'].flatMap((own) => (groups.includes(own) ? ann('home', groups, undefined, own) : [])),
    );
    for (const want of [{ group: 'adm' }, { groups: ['ann'] }, { groups: ['adm'], onlyGroups: true }])
      agrees(named(want), 'absent', answers);
  });

  it('require the groups that a user assumes, and an unchanged account', () => {
    const assumed = (found: string) =>
      assessed(named({ groups: ['g'] }), found, [group({ name: 'g' })]).assumed?.();
    const answers = [
      'absent\ngid 7 g',
      ann('home\ngid 7 g'),
      'absent\nmissing g',
      'absent\nformer\ngid 7 g',
      ann('home\nmissing g'),
      ann('home', '5(ann),7(g)'),
      ann('home\ngid 7 g', '5(ann),4(adm)'),
    ];
    assert.deepEqual(accepted(assumed('absent\nmissing g'), answers), [answers[0]]);
    assert.deepEqual(accepted(assumed(ann('home\nmissing g')), answers), [answers[1]]);
  });

  const key = authorizedKey({ user: 'ann', key: publicKey(1) });
  const keys = (text: string, folder = '41c0:7:7:ann', file = '8180:7:7:ann') =>
    `7:7::/home/ann:/bin/sh\n9:${folder}:g\n${text.length}:${file}:g${btoa(text).replace(/.{1,76}/g, '\n$&')}`;

  it('verify the text and the permissions of keys', () => {
    const text = `${publicKey(1)}\n`;
    agrees(key, keys(''), [
      keys(text),
      `${keys(text)}\nlogin:`,
      keys(''),
      keys(`${publicKey(2)}\n`),
      keys(text, '41ff:7:7:ann'),
      keys(text, undefined, '8180:8:7:bob'),
    ]);
  });

  it('require the home that a key assumes for a new user, and no `.ssh` in it', () => {
    const answers = [
      '7:7::/home/ann:/bin/sh\nabsent\norphan',
      '7:7::/srv/ann:/bin/sh\nabsent\norphan',
      '7:7:/home/ann:/x:/bin/sh\nabsent\norphan',
      '7:7::/home/ann:/bin/sh\norphan\norphan',
      '7:7::/home/ann:/bin/sh\ndangling\norphan',
      keys(''),
      '\nabsent\nabsent',
    ];
    for (const [at, want] of [{}, { home: '/srv/ann' }].entries())
      assert.deepEqual(accepted(assessed(key, '\nabsent\nabsent', [named(want)]).assumed?.(), answers), [
        answers[at],
      ]);
  });
});
