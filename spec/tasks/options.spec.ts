import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectLocal } from '../../lib/connection/local.ts';
import {
  action,
  archive,
  command,
  directory,
  download,
  file,
  line,
  packageLists,
  permissions,
  secret,
  sh,
  touch,
  user,
} from '../../lib/index.ts';
import { type TaskCase, taskContract } from '../../lib/testing/index.ts';

describe('options of task types that need no root @ci', () => {
  const root = mkdtempSync(join(tmpdir(), 'ts-play-options-'));
  after(() => rmSync(root, { recursive: true }));
  const [path, other] = [join(root, 'f'), join(root, 'other')];
  const old = sh`echo a=1 >${path}; chmod 664 ${path}`;
  const has = (text: string) => [sh`stat -c %a ${path}; cat ${path}`, text] as const;
  const [content, mode] = [`content ${path}`, `mode ${path}`];
  const source = { onHost: other };

  const cases: readonly TaskCase[] = [
    ...[
      permissions({ path, mode: 'go-rw' }),
      touch({ path, mode: '0600' }),
      file({ path, content: 'a=1\n', mode: 'go=' }),
    ].map((tasks) => ({
      title: `${tasks.type} sets only the mode`,
      given: sh`${old}; touch -d @9 ${path}`,
      tasks,
      shows: [sh`stat -c %a:%Y ${path}`, '600:9'] as const,
      changes: [mode],
    })),
    {
      title: 'permissions needs the path',
      tasks: permissions({ path, mode: '+x' }),
      refused: /doesn't exist/,
    },
    {
      title: 'touch creates an empty file',
      tasks: touch({ path, mode: '+x' }),
      shows: has('755'),
      changes: [content],
    },
    {
      title: 'touch updates the times',
      given: sh`${old}; touch -d @9 ${path}`,
      tasks: touch({ path, updateTimes: true }),
      shows: [sh`find ${path} -mtime -1`, path],
    },
    {
      title: 'a symbolic mode starts from the old file, and hides a secret',
      given: old,
      tasks: file({ path, content: secret('k3y-of-the-file'), mode: 'u+x' }),
      shows: has('760\nk3y-of-the-file'),
      changes: [content, mode],
    },
    {
      title: 'directory sets the mode of its contents, and follows no link',
      given: sh`${old}; mkdir -p ${other}/sub; cd ${other}/sub; touch a b; chmod +x b; ln -s ${path}`,
      tasks: directory({ path: other, mode: 'u=rwX,go=', recurse: true }),
      shows: [sh`cd ${other}/sub; stat -c %a .. . a b`, '700\n700\n600\n700'],
      changes: [`mode ${other}*`],
    },
    {
      title: 'line fills in back references',
      given: old,
      tasks: [
        line({ path, match: /^(?<key>a)=(\d)$/, line: '\\g<key>=\\g<2>0 $1 \\2', backrefs: true }),
        line({ path, match: '^(b)', line: '\\1', backrefs: true }),
      ],
      shows: has('664\na=10 $1 1'),
      changes: [content],
    },
    {
      title: 'line refuses back references that grow',
      given: old,
      tasks: line({ path, match: '^(a.*)', line: '\\1 x', backrefs: true }),
      refused: /a second run/,
    },
    {
      title: 'line keeps bytes that are not UTF-8',
      given: sh`printf 'caf\351=1\n' >${path}; printf 'caf\351=2\n' >${other}`,
      tasks: line({ path, match: '(.*)=', line: '\\1=2', backrefs: true }),
      shows: [sh`cmp ${path} ${other}`, ''],
      changes: [content],
    },
    {
      title: 'download copies on the host, with the mode',
      given: sh`umask 077; echo key >${other}`,
      tasks: download({ source, to: path }),
      shows: has('600\nkey'),
      changes: [content],
    },
    {
      title: 'download needs its source',
      tasks: download({ source, to: path }),
      refused: /not a readable file/,
    },
    {
      title: 'download checks a source on the host',
      given: sh`touch ${other}`,
      tasks: download({ source, sha256: '0'.repeat(64), to: path }),
      refused: /has sha256/,
    },
    {
      title: 'download finds the checksum of a local file',
      given: old,
      tasks: download({ source: { path: import.meta.filename }, to: path }),
      shows: [sh`cmp ${path} ${import.meta.filename}`, ''],
      changes: [content],
    },
    {
      title: 'archive unpacks a file of the host',
      given: sh`${old}; cd ${root}; tar -czf other f`,
      tasks: archive({ source, to: `${root}/app` }),
      shows: [sh`cat ${root}/app/f`, 'a=1'],
      changes: [`content ${root}/app*`],
    },
    {
      title: 'command has a directory, an environment and an input',
      tasks: command({
        run: sh`{ printenv A; cat; } >"$F"`,
        unless: sh`test -s "$F"`,
        cwd: root,
        env: { A: "it's $HOME", F: 'f' },
        stdin: secret('k3y-on-stdin'),
      }),
      shows: has("644\nit's $HOME\nk3y-on-stdin"),
      changes: [content],
    },
    {
      title: 'action stops at an error, also with an input',
      tasks: action({ title: 'x', run: sh`false; touch ${path}`, stdin: '' }),
      fails: /exit code 1/,
    },
    {
      title: 'action needs its directory',
      tasks: action({ title: 'x', run: sh`touch ${path}`, cwd: other }),
      fails: /other/,
    },
  ];
  const options = { open: async () => connectLocal(), watch: [root], reset: sh`rm -rf ${root}/*` };
  for (const { title, check } of taskContract(cases, options)) it(title, check);

  it('are refused if they are invalid', () => {
    const unset = undefined as unknown as string;
    assert.throws(() => download({ source, to: path, sha256: unset }), /64 hexadecimal/);
    assert.throws(() => download({ source, to: path, ...{ checksum: 'ab' } }), /checksum: use sha256/);
    assert.throws(() => action({ title: 'x', run: sh`:`, env: { A: unset } }), /env\.A/);
    assert.throws(() => action({ title: 'x', run: sh`:`, env: { 'A-B': '' } }), /not the name of a variable/);
    assert.throws(() => user({ name: 'app', passwordHash: 'plain' }), /is not a hash/);
    assert.throws(() => line({ path, line: '\\1', backrefs: true }), /needs match/);
    assert.throws(() => permissions({ path }), /needs owner, group or mode/);
    assert.throws(() => packageLists({ maxAge: 5 }), /at least 60/);
  });
});
