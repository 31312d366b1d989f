import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { GateContext } from '../../../../lib/index.ts';
import { configFiles } from '../../../../roles/domain/build/other-config.ts';
import { ownConfig } from '../../../../roles/haproxy-build/own-files.ts';
import { haproxyUnit } from '../../../../roles/haproxy-build/unit.ts';
import { keepalivedUnit } from '../../../../roles/keepalived-build/unit.ts';
import { knownHost } from '../../../known-host.ts';
import { inEveryShell } from '../../../support/sandbox.ts';

const HAPROXY = {
  name: 'haproxy',
  pidFile: '/run/haproxy/haproxy.pid',
  files: ['/etc/haproxy/haproxy.cfg', '/etc/haproxy/users.cfg'],
} as const;
const KEEPALIVED = {
  name: 'keepalived',
  pidFile: '/run/keepalived.pid',
  files: ['/etc/keepalived/keepalived.conf'],
} as const;

inEveryShell('the configuration files of a running service @ci', (box) => {
  const runs = async (service: typeof HAPROXY | typeof KEEPALIVED, command: string) => {
    mkdirSync(box().path('proc/7'), { recursive: true });
    writeFileSync(box().path('proc/7/cmdline'), `${command.split(' ').join('\0')}\0`);
    const fact = configFiles(service);
    return fact.parse(await box().run(fact.script));
  };
  const started = (unit: string) => /^ExecStart=(.*)$/m.exec(unit)?.[1] ?? '';

  beforeEach(() => {
    box().rebase('/proc/', '/run/');
    box().standIn('systemctl', 'echo 7');
    box().recordTools();
    mkdirSync(box().path('run/haproxy'), { recursive: true });
  });

  it('are not read with the unit of ts-play, which costs no program', async () => {
    for (const path of [HAPROXY.pidFile, KEEPALIVED.pidFile]) writeFileSync(box().path(path), '7\n');
    assert.deepEqual(await runs(HAPROXY, started(haproxyUnit('/usr/sbin/haproxy'))), []);
    assert.deepEqual(await runs(KEEPALIVED, started(keepalivedUnit('/usr/sbin/keepalived'))), []);
    // The sandbox itself starts `cat`.
    assert.deepEqual(
      box()
        .calls()
        .filter(([program]) => program !== 'cat'),
      [],
    );
  });

  it('include the files of a folder, but not an empty folder', async () => {
    const folder = box().path('conf.d');
    mkdirSync(folder);
    const command = `haproxy -Ws -f /etc/haproxy/haproxy.cfg -f ${folder} -p /run/haproxy.pid`;
    assert.deepEqual(await runs(HAPROXY, command), ['/etc/haproxy/haproxy.cfg']);
    writeFileSync(`${folder}/web.cfg`, '');
    assert.deepEqual(await runs(HAPROXY, command), ['/etc/haproxy/haproxy.cfg', `${folder}/web.cfg`]);
  });

  it('are found in each form of the option, and are none without it', async () => {
    assert.deepEqual(await runs(KEEPALIVED, 'keepalived -n --use-file=/srv/k.conf'), ['/srv/k.conf']);
    assert.deepEqual(await runs(KEEPALIVED, 'keepalived --use-file /srv/k.conf -D'), ['/srv/k.conf']);
    assert.deepEqual(await runs(KEEPALIVED, 'keepalived --dont-fork'), []);
  });

  it('are none if the service does not run', async () => {
    box().standIn('systemctl', 'echo 0');
    assert.deepEqual(await runs(HAPROXY, 'haproxy -f /srv/container.cfg'), []);
  });
});

describe('the gate for an HAProxy that reads other files @ci', () => {
  const reasons = (vars: object) => {
    const next = [knownHost('a', { vars: vars as never })];
    const query = async (hosts: typeof next) =>
      new Map(hosts.map(({ name }) => [name, ['/etc/haproxy/haproxy.cfg', '/srv/web.cfg']]));
    return ownConfig.check({ next, query } as unknown as GateContext);
  };

  it('names the files and what to do', async () => {
    const [reason = '', ...others] = await reasons({});
    assert.deepEqual([others, ownConfig.at], [[], ['preflight']]);
    assert.match(reason, /^a: its haproxy\.service reads \/srv\/web\.cfg, .*haproxy_install: keep/);
    assert.match(reason, /haproxy_extra_config, .*-e '\{"haproxy_adopt":\["\/srv\/web\.cfg"\]\}'$/);
  });

  it('accepts adopted files, and the HAProxy of others', async () => {
    assert.deepEqual(await reasons({ haproxy_adopt: ['/srv/web.cfg'] }), []);
    assert.deepEqual(await reasons({ haproxy_install: 'keep' }), []);
  });
});
