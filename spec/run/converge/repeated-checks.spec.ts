import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import {
  action,
  block,
  check,
  file,
  flushHandlers,
  parseInventory,
  type RunResult,
  run,
  sh,
  type Task,
  until,
} from '../../../lib/index.ts';
import { emptyFolder } from '../../support/local-contract.ts';

const inventory = parseInventory(
  'all: {vars: {ansible_connection: local}, hosts: {here: {}, there: {}}}',
  'hosts.yml',
);

describe('a check before a pending handler @ci', () => {
  const root = emptyFolder();
  let count = 0;
  /** A service that loads `conf` into `live` at its restart, and is healthy if that is good. */
  function service() {
    const path = `${root}/${++count}`;
    mkdirSync(path);
    writeFileSync(`${path}/live`, 'good');
    const notify = { name: `restart ${path}`, script: sh`cp ${path}/conf ${path}/live` };
    const isGood = (name: string) =>
      check({
        that: `${name} is good`,
        probe: sh`cat ${path}/${name}`,
        holds: ({ stdout }) => stdout.startsWith('good') || stdout,
      });
    return {
      path,
      conf: (content: string, on?: string) => file({ path: `${path}/conf`, content }, { notify, on }),
      healthy: isGood('live'),
      valid: isGood('conf'),
      live: () => readFileSync(`${path}/live`, 'utf8'),
    };
  }
  const play = (...tasks: readonly Task[]) =>
    run({ plays: [{ name: 'p', hosts: 'here', tasks }] }, { inventory });
  const checksOf = ({ tasks }: RunResult) =>
    tasks.flatMap(({ task, status }) => (task.startsWith('check') ? status : []));

  it('fails the host if the handler breaks its condition, also from another host', async () => {
    for (const on of [undefined, 'there']) {
      const { conf, healthy, live } = service();
      const { exitCode, errors } = await play(conf('bad', on), healthy);
      assert.deepEqual(
        [exitCode, live(), errors[0]?.task],
        [2, 'bad', 'check that live is good after the handlers'],
      );
      assert.match(errors[0]?.why ?? '', /^bad\nit held before these handlers ran: restart /);
      assert.equal((await play(conf('bad', on), healthy)).exitCode, 2);
    }
  });

  it('is repeated only while a handler is pending', async () => {
    const { conf, healthy, valid } = service();
    assert.deepEqual(checksOf(await play(conf('good 1'), valid, healthy)), ['ok', 'ok', 'ok', 'ok']);
    assert.deepEqual(checksOf(await play(conf('good 1'), healthy)), ['ok']);
    assert.deepEqual(checksOf(await play(conf('good 2'), flushHandlers(), healthy)), ['ok']);
  });

  it('stops the handler if it rejects the configuration, and is repeated when the handler runs', async () => {
    const { conf, valid, live } = service();
    assert.deepEqual([checksOf(await play(conf('bad'), valid)), live()], [['failed'], 'good']);
    assert.deepEqual([checksOf(await play(conf('good 1'), valid)), live()], [['ok', 'ok'], 'good 1']);
  });

  it('is repeated at the next flush, before later tasks and within its block', async () => {
    const { path, conf, healthy, live } = service();
    const tasks = [conf('bad'), healthy, flushHandlers(), file({ path: `${path}/resumed`, content: '' })];
    const result = await play(...block({ tasks, rescue: [conf('good again')] }));
    assert.deepEqual(
      [result.exitCode, checksOf(result), existsSync(`${path}/resumed`), live()],
      [0, ['ok', 'rescued'], false, 'good again'],
    );
  });

  it('is repeated after the waits that follow the flush', async () => {
    const { path, healthy } = service();
    const script = sh`echo starting >${path}/live; (sleep 0.5; echo good >${path}/live) >/dev/null 2>&1 &`;
    const conf = file({ path: `${path}/conf`, content: '' }, { notify: { name: `start ${path}`, script } });
    const started = until({
      that: 'it has started',
      probe: sh`grep -q good ${path}/live`,
      holds: ({ code }) => code === 0 || 'no',
      within: 20,
    });
    assert.deepEqual(checksOf(await play(conf, healthy, flushHandlers(), started)), ['ok', 'ok']);
  });

  it('is not repeated if later tasks have ended its condition, but after other changes', async () => {
    const { path, conf, healthy } = service();
    const touch = action({ title: 'touch', run: sh`touch ${path}/other` });
    const stop = action({ title: 'stop', run: sh`echo stopped >${path}/live` });
    assert.deepEqual(checksOf(await play(conf('bad'), healthy, stop)), ['ok', 'skipped']);
    writeFileSync(`${path}/live`, 'good');
    assert.deepEqual(checksOf(await play(conf('worse'), healthy, touch)), ['ok', 'failed']);
  });
});
