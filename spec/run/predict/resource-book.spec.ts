import assert from 'node:assert/strict';
import { block } from '../../../lib/model/flow/block.ts';
import { ResourceBook } from '../../../lib/run/predict/resource-book.ts';
import {
  directory,
  file,
  line,
  packages,
  permissions,
  service,
  touch,
  user,
} from '../../../lib/tasks/index.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { resourcesOf } from '../../resources.ts';
import { thing } from '../things.ts';

describe('ResourceBook', () => {
  it('refuses two tasks that want different states, and names both', () => {
    const book = new ResourceBook();
    book.add([thing({ name: 'x', value: 'on' }, { title: 'first' }), thing({ name: 'y', value: 'on' })]);
    assert.throws(
      () => book.add([thing({ name: 'x', value: 'off' }, { title: 'second' })]),
      (error) => {
        assert.ok(error instanceof PlayError);
        assert.match(error.what, /two tasks want different states of thing x/);
        assert.match(error.why ?? '', /"first" wants on\n"second" wants off/);
        return true;
      },
    );
  });

  it('keeps nothing of a list that it has refused', () => {
    const book = new ResourceBook();
    const inside = file({ path: '/srv/d/f', content: '' });
    book.add([directory({ path: '/srv/d', state: 'absent' })]);
    for (const tasks of [[thing({ name: 'x', value: 'on' }), inside], [inside]])
      assert.throws(() => book.add(tasks), /different states of file \/srv/);
    book.add([thing({ name: 'x', value: 'off' })]);
  });

  it('accepts two tasks that want the same state', () => {
    const book = new ResourceBook();
    book.add([thing({ name: 'x', value: 'on' })]);
    book.add([thing({ name: 'x', value: 'on' })]);
  });

  it('allows `always` to reverse a change of its own block only', () => {
    const [on, off] = [thing({ name: 'x', value: 'on' }), thing({ name: 'x', value: 'off' })];
    const temporary = block({ tasks: block({ tasks: [off] }), always: [on] });
    new ResourceBook().add([on, ...temporary]);
    for (const tasks of [
      [...temporary, off],
      [...block({ tasks: [off] }), ...block({ tasks: [], always: [on] })],
      block({ tasks: [], always: [off, on] }),
    ])
      assert.throws(() => new ResourceBook().add(tasks), /different states of thing x/);
  });

  const path = '/etc/a';
  const conf = file({ path, content: 'a', mode: '0644', owner: 'root' });

  it('accepts wishes that hold together, however they are written', () => {
    new ResourceBook().add([
      user({ name: 'app', shell: '/bin/sh', uid: 1500, groups: ['a', 'b'] }),
      user({ uid: 1500, groups: ['b', 'a'], shell: '/bin/sh', name: 'app', state: 'present' }),
      user({ name: 'app', groups: ['c'] }),
      conf,
      file({ path: '/etc//a', content: 'a', mode: '644', owner: '0' }),
      permissions({ path, mode: 'go-w' }),
      touch({ path }),
      service({ name: 'web', state: 'started' }),
      service({ name: 'web.service', enabled: true }),
      packages({ names: 'jq' }),
      packages({ names: 'jq', state: 'latest' }),
    ]);
  });

  it('refuses different values of a property, whatever the types of the tasks', () => {
    for (const [why, ...tasks] of [
      [/mode: 0644\n.*mode: u\+x/, conf, permissions({ path, mode: 'u+x' })],
      [/type: file\n.*type: directory/, conf, directory({ path })],
      [/content: lines/, conf, line({ path, line: 'b' })],
      [
        /wants content: mine/,
        conf,
        { ...thing({ name: 'x', value: '' }), resources: resourcesOf({ [`file ${path}`]: 'mine' }) },
      ],
      [/present\n.*absent/, touch({ path }), file({ path, state: 'absent' })],
      [/groups/, user({ name: 'u', groups: ['a'], onlyGroups: true }), user({ name: 'u', groups: ['b'] })],
      [/masked/, service({ name: 'web', state: 'started' }), service({ name: 'web', masked: true })],
    ] as const)
      assert.throws(() => new ResourceBook().add(tasks), { why });
  });

  it('refuses something in a directory that another task removes', () => {
    const removed = directory({ path: '/opt/app', state: 'absent', recurse: true });
    const inside = file({ path: '/opt/app/conf/main', content: '' });
    for (const tasks of [
      [removed, inside],
      [inside, removed],
    ]) {
      assert.throws(
        () => new ResourceBook().add(tasks),
        /different states of file \/opt\/app and would overwrite/,
      );
    }
    new ResourceBook().add([
      removed,
      file({ path: '/opt/app/conf', state: 'absent' }),
      file({ path: '/opt/app2', content: '' }),
    ]);
  });
});
