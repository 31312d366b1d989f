import assert from 'node:assert/strict';
import { chmodSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { block, confirmed, file, parseInventory, sh, withResult } from '../../../../lib/index.ts';
import { localPlays } from '../../local-play.ts';

describe('a task with become: false', () => {
  const { play, log, append, path } = localPlays();
  const who = sh`"\${BECAME-login}"`;

  /** A sudo that only marks the environment of its shell, so that the spec needs no second user. */
  function inventory() {
    writeFileSync(
      path('sudo'),
      '#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done; shift\nBECAME=play exec "$@"\n',
    );
    chmodSync(path('sudo'), 0o755);
    return parseInventory(
      `all: {vars: {ansible_connection: local}, hosts: {here: {ansible_become_exe: ${path('sudo')}}, builder: {ansible_become_exe: /bin/false}}}`,
      'hosts.yml',
    );
  }
  const options = { hosts: 'here', become: 'app' };

  it("runs in the login shell, and its handler in the play's shell", async () => {
    const tasks = [
      log(who),
      block({ become: false, tasks: [withResult(log(who), () => [log(who)]), log(who, { become: true })] }),
      file(
        { path: path('own'), content: '' },
        { become: false, notify: { name: 'show user', script: append(who) } },
      ),
    ];
    const { logged } = await play({ ...options, tasks }, { inventory: inventory(), undo: path('undo') });
    assert.deepEqual(logged, ['play', 'login', 'login', 'play', 'play']);
    assert.equal(statSync(path('own')).uid, userInfo().uid);
    const records = globSync(path('undo/*/*.about')).map((each) => readFileSync(each, 'utf8'));
    assert.match(records.join(), /"title":"file \S+\/own"/);
  });

  it('needs no sudo on the host to which it is delegated', async () => {
    const { logged } = await play(
      { ...options, tasks: [log(who, { on: 'builder', become: false })] },
      { inventory: inventory() },
    );
    assert.deepEqual(logged, ['login']);
  });

  it('is rejected inside confirmed', async () => {
    const tasks = confirmed({ tasks: [file({ path: path('own'), content: '' }, { become: false })] });
    const result = await play({ ...options, tasks }, { inventory: inventory() });
    assert.match(JSON.stringify(result.errors), /has the option become/);
  });
});
