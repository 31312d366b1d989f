import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  action,
  check,
  connectLocal,
  file,
  flushHandlers,
  parseInventory,
  type RunOptions,
  run,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { withResult } from '../../../lib/model/flow/with-result.ts';
import type { Play } from '../../../lib/model/play.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { Workplace } from '../../cli/command.ts';

describe('the run after a handler with oneAtATime has failed on the second host @full', function () {
  this.timeout(120_000);
  const inventory = parseInventory('all: { hosts: { a: , b: } }', 'hosts.yml');
  let place: Workplace;

  /** A bad setting makes the restart fail. */
  const setting = (host: string, content: string): Task => {
    const script = sh`printf ${host} >>${place.path('restarts')}; grep -q good ${place.path(host)}`;
    return file(
      { path: place.path(host), content },
      { notify: { name: `restart ${place.path(host)}`, script, oneAtATime: 'the app' } },
    );
  };
  const isUp = (host: string) =>
    check({ that: 'it runs', probe: sh`test ${host} != b`, holds: ({ code }) => code === 0 || 'it is down' });

  /** The hosts that a run has restarted, in order, and its exit code. */
  async function restarts(
    play: Partial<Play>,
    options: Partial<RunOptions> = {},
    down = '',
  ): Promise<string> {
    place.write({ restarts: '' });
    const connect: RunOptions['connect'] = async ({ name }) => {
      if (name === down) throw new PlayError({ kind: 'unreachable', what: 'no route' });
      return connectLocal();
    };
    const { exitCode } = await run(
      { plays: [{ name: 'p', hosts: 'all', ...play }] },
      { inventory, connect, wait: true, ...options },
    );
    return `${readFileSync(place.path('restarts'), 'utf8')} ${exitCode}`;
  }
  const set = (content: string): Partial<Play> => ({ tasks: ({ name }) => [setting(name, content)] });

  beforeEach(async () => {
    place = new Workplace();
    assert.equal(await restarts({ ...set('bad'), order: 'reverse_inventory', throttle: 1 }), 'b 2');
  });
  afterEach(async () => {
    await restarts(set('good'));
    place.dispose();
  });

  it('restarts that host first, and the other one only after it has succeeded @ci', async () => {
    assert.equal(await restarts(set('bad')), 'b 2');
    assert.equal(await restarts(set('good'), { forks: 1 }), 'ba 0');
    assert.equal(await restarts(set('very good'), { forks: 1 }), 'ab 0');
  });

  it('begins the batches with that host @ci', async () => {
    assert.equal(await restarts({ ...set('bad'), serial: 1 }), 'b 2');
    const said: string[] = [];
    const onEvent: RunOptions['onEvent'] = (event) => event.type === 'warning' && said.push(event.text);
    assert.equal(await restarts({ ...set('good'), serial: 1 }, { onEvent }), 'ba 0');
    assert.match(said.join(), /play "p" changes its order, and begins with b, where "restart .*" has failed/);
  });

  it('keeps the order of a play with another handler @ci', async () => {
    const tasks: Play['tasks'] = ({ name }) => {
      const script = sh`printf ${name} >>${place.path('restarts')}`;
      const notify = { name: `reload ${name}`, script, oneAtATime: 'the proxy' };
      return [file({ path: place.path(`proxy-${name}`), content: '' }, { notify })];
    };
    assert.equal(await restarts({ tasks, serial: 1 }), 'ab 0');
  });

  it('holds the other host if that host fails before its handler @ci', async () => {
    assert.equal(await restarts({ tasks: ({ name }) => [setting(name, 'bad'), isUp(name)] }), ' 2');
    assert.equal(await restarts({ ...set('bad'), preTasks: ({ name }) => [isUp(name)] }), ' 2');
  });

  it('holds the other host if that host is unreachable, unless it is excluded @ci', async () => {
    assert.equal(await restarts(set('good'), {}, 'b'), ' 4');
    assert.equal(await restarts(set('good'), { limit: 'a' }, 'b'), 'a 0');
  });

  it('applies to the handler of a follow-up task', async () => {
    const tasks: Play['tasks'] = ({ name }) => withResult(isUp('a'), () => [setting(name, 'good')]);
    assert.equal(await restarts({ tasks }), 'ba 0');
  });

  it('does not wait for that host while it waits for a task with once', async () => {
    const migrate = action({ title: 'migrate', run: sh`:` }, { once: true });
    const tasks: Play['tasks'] = ({ name }) => [
      setting(name, 'good'),
      ...(name === 'a' ? [flushHandlers()] : []),
      migrate,
    ];
    assert.equal(await restarts({ tasks }), ' 2');
  });
});
