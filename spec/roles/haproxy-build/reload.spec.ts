import assert from 'node:assert/strict';
import { lines, sh } from '../../../lib/index.ts';
import { handlerTask } from '../../../lib/model/handler.ts';
import { lastInterruption } from '../../../roles/domain/haproxy/facts/interruption.ts';
import { costOf, foreseeInterruptions } from '../../../roles/haproxy-build/interruptions.ts';
import { gentleReload, inTurn } from '../../../roles/haproxy-build/reload.ts';
import { handlers } from '../../../roles/haproxy-build/tasks.ts';
import { inEveryShell } from '../../support/sandbox.ts';
import { haproxyWith, known, proxy } from './hosts.ts';

describe('reloads and restarts of HAProxy', () => {
  it('happen on one proxy at a time', () => {
    for (const handler of Object.values(handlers(haproxyWith())))
      assert.equal(handlerTask('haproxy-build', handler).options.oneAtATime, 'haproxy');
  });

  it('have a warning with the time at which connections end', () => {
    const first = { name: 'p1', vars: haproxyWith({ haproxy_hard_stop_after: '7m' }) };
    const last = (stdout: string) => lastInterruption.parse({ code: 0, stdout, stderr: '' });
    const reload = last('1234 reload users.cfg changed');
    assert.ok(reload);
    assert.match(costOf(first, reload), /p1 was reloaded: .* end after 7m .*: users\.cfg changed$/);
    const restart = last('1235 restart its unit changed');
    assert.ok(restart);
    assert.match(costOf(first, restart), /restarted, which ended all its connections: its unit changed$/);
    assert.equal(last(''), undefined);
  });

  it('have a warning with the number of connections in check mode', async () => {
    const warnings: string[] = [];
    const host = (name: string) => proxy(known(name, '192.0.2.1'));
    const hosts = [host('p1'), host('p2'), host('p3')];
    const tasks: Record<string, string> = {
      p1: 'reload haproxy',
      p2: 'reload haproxy',
      p3: 'restart haproxy',
    };
    await foreseeInterruptions({
      hosts,
      playHosts: hosts,
      pending: (name) => ['file', tasks[name] ?? ''].map((task) => ({ task, resources: [] })),
      query: async (_hosts, fact) =>
        new Map(
          ['0', '12', '7'].map((stdout, i) => [`p${i + 1}`, fact.parse({ code: 0, stdout, stderr: '' })]),
        ),
      warn: (text) => void warnings.push(text),
    });
    assert.equal(warnings.length, 2);
    assert.match(warnings[0] ?? '', /HAProxy of p2 .* its 12 open connections end after 60m at the latest/);
    assert.match(warnings[1] ?? '', /a restart of HAProxy would end the 7 open connections of p3/);
  });
});

inEveryShell('a reload that fails', (box) => {
  it('makes its handler fail, although commands follow', async () => {
    const failing = { name: 'reload', script: sh`( exit 3 )` };
    const { script } = inTurn(gentleReload(failing, ['/etc/haproxy/haproxy.cfg']), 8101);
    assert.notEqual((await box().run(lines(sh`set -eu`, script))).code, 0);
  });
});
