import assert from 'node:assert/strict';
import { git, type Pending, type PipWant, pip, type Task } from '../../../lib/index.ts';

describe('pip', () => {
  const virtualenv = '/opt/venv';
  const earlier = (task: Task): Pending[] => [{ ...task, task: task.title }];
  const changes = (want: PipWant, stdout: string, pending: Pending[] = [], stderr = '') =>
    pip({ virtualenv, ...want })
      .assess({ code: 0, stdout, stderr }, pending)
      .changes.map(({ what }) => what);

  it('creates an environment once, and not for a removal', () => {
    assert.deepEqual(changes({ names: ['a'] }, 'no virtualenv'), ['virtualenv', 'a']);
    assert.deepEqual(changes({ names: ['a'] }, 'no virtualenv', earlier(pip({ virtualenv }))), ['a']);
    assert.deepEqual(changes({ names: ['a'], state: 'absent' }, 'no virtualenv'), []);
  });

  it('does not guess requirements that an earlier task would change', () => {
    const want = { requirements: '/srv/app/requirements.txt' };
    assert.deepEqual(changes(want, '[["a>1", "1.0"]]'), ['a>1']);
    assert.throws(() => changes(want, '[]', earlier(git({ repo: '/r', path: '/srv/app' }))), /not known yet/);
  });

  it('calls nothing the latest without its index', () => {
    const warning = 'WARNING: Retrying (Retry(total=0, connect=None))';
    assert.throws(() => changes({ names: ['a'], state: 'latest' }, '[]\n{}', [], warning), /can't reach/);
  });

  it('refuses invalid arguments', () => {
    assert.throws(() => pip({}), /needs names/);
    assert.throws(() => pip({ names: ['-e .'] }), /no requirement/);
    assert.throws(() => pip({ names: ['a'], args: ['--target=/a'] }), /can't have --target/);
    assert.throws(() => pip({ virtualenv, umask: '9' }), /octal/);
  });
});
