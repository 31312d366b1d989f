import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { file } from '../../../../../lib/index.ts';
import { putBack, takeOut } from '../../../../../roles/domain/markers/out-of-service.ts';
import { timesOf } from '../../../../../roles/domain/rabbitmq/boot/restarted.ts';
import {
  askUnfinished,
  keepingPrevious,
  restorePrevious,
  unreadTakenBack,
} from '../../../../../roles/domain/rabbitmq/rollback/previous-settings.ts';
import { restarting } from '../../../../../roles/domain/rolling/brokers/components.ts';
import { converge, inEveryShell } from '../../../../support/sandbox.ts';

const FOLDER = 'var/lib/ts-play/rabbitmq/previous-settings-v1';

inEveryShell("the copies of a broker's previous settings", (box) => {
  const [conf, other] = [() => box().path('rabbitmq.conf'), () => box().path('advanced.config')];
  const now = Math.floor(Date.now() / 1000);
  const unit = (state: string) => box().standIn('systemctl', `printf '${state}\\n'`);
  /** @param seconds after the start of the specs */
  const started = (seconds: number) => unit(`ActiveState=active\\nExecMainStartTimestamp=@${now + seconds}`);
  async function write(content: string, path = conf()): Promise<void> {
    for (const task of keepingPrevious([conf(), other()], [file({ path, content })]))
      await converge(box(), task);
  }
  const restored = async () => {
    await box().run(restorePrevious, { setE: true });
    return readFileSync(conf(), 'utf8');
  };
  const unfinished = async () => askUnfinished.parse(await box().run(askUnfinished.script));
  const changed = async () => timesOf([conf()]).parse(await box().run(timesOf([conf()]).script)).changed;

  beforeEach(() => {
    box().rebase('/var/lib/ts-play/');
    mkdirSync(box().path('var/lib/ts-play'), { recursive: true });
    writeFileSync(conf(), 'first', { mode: 0o640 });
    started(9000);
  });

  it('are what the broker has read, after any number of changes, and only root reads them', async () => {
    await write('second');
    await write('third');
    await write('new', other());
    assert.equal(statSync(box().path(FOLDER)).mode & 0o777, 0o700);
    assert.notEqual(await changed(), 0);
    await converge(box(), unreadTakenBack({ host: 'a' }));
    assert.deepEqual([readFileSync(conf(), 'utf8'), existsSync(other())], ['first', false]);
    assert.equal(await changed(), 0, 'a file that is as the broker has read it needs no restart');
  });

  it('are no proof that the broker has read a file that others changed after its start', async () => {
    started(-9000);
    await write('second');
    assert.equal(await restored(), 'first');
    assert.notEqual(await changed(), 0);
  });

  it('are replaced after a restart by others, and are not made for a stopped broker', async () => {
    await write('second');
    started(9001);
    assert.deepEqual((await converge(box(), unreadTakenBack({ host: 'a' }))).changes, []);
    await write('third');
    assert.equal(await restored(), 'second');
    unit('ActiveState=inactive');
    await write('fourth');
    assert.equal(existsSync(box().path(FOLDER)), false);
  });

  it('outlast an unfinished restart and further changes, and go with its record', async () => {
    await write('second');
    assert.equal(await unfinished(), undefined);
    await converge(box(), takeOut(restarting));
    assert.equal(await unfinished(), 'begun');
    for (const [state, expected] of [
      ['ActiveState=activating\\nSubState=auto-restart', 'failing'],
      ['ActiveState=activating\\nNRestarts=0', 'untried'],
      ['ActiveState=inactive\\nNRestarts=3', 'untried'],
    ] as const) {
      unit(state);
      assert.equal(await unfinished(), expected, state);
    }
    started(9001);
    assert.equal(await unfinished(), 'untried');
    await write('third');
    assert.equal(await restored(), 'first');
    await converge(box(), putBack(restarting));
    assert.equal(existsSync(box().path(FOLDER)), false);
  });
});
