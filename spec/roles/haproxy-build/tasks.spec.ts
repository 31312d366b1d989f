import assert from 'node:assert/strict';
import { type Script, sh } from '../../../lib/index.ts';
import { certificateOf, wantedPem } from '../../../roles/haproxy-build/certificate.ts';
import {
  accountTasks,
  handlers,
  networkTasks,
  serviceTasks,
  unitTasks,
} from '../../../roles/haproxy-build/tasks.ts';
import { accessByPath, haproxyHosts, useSystemd, VIP } from '../proxy-scene.ts';
import { argumentsOf, first, taskNamed, titlesOf } from '../scene.ts';
import { pem } from './pem.ts';

const UNIT = '/usr/local/lib/systemd/system/haproxy.service';
const ADMIN_UNIT = '/etc/systemd/system/haproxy.service';
const SECRETS = {
  haproxy_tls_port: 5674,
  haproxy_tls_pem: pem().reveal(),
};
const varsWith = (vars: object = {}) => first(haproxyHosts({ haproxy_install: 'source', ...vars })).vars;

function tasksWith(inventory: object = {}) {
  const vars = varsWith(inventory);
  return [...accountTasks(vars), ...unitTasks(vars), ...serviceTasks(vars, haproxyHosts({}), 0)];
}

describe('the tasks of haproxy-build', () => {
  it('keep secrets private, write them before the configuration, and restart only for the unit', () => {
    assert.deepEqual(Object.entries(accessByPath(tasksWith(SECRETS))), [
      ['/var/lib/haproxy', 'root:root 0555'],
      ['/etc/haproxy', 'root:root 0755'],
      ['/usr/local/lib/systemd/system', 'exists'],
      [UNIT, 'root:root 0644, restart haproxy'],
      ['/etc/profile.d/haproxy.sh', 'root:root 0644'],
      ['/etc/haproxy/users.cfg', 'root:root 0600, reload haproxy'],
      ['/etc/haproxy/front.pem', 'root:root 0600, load the certificate into haproxy'],
      ['/etc/haproxy/check-login.map', 'root:root 0600, reload haproxy'],
      ['/etc/haproxy/haproxy.cfg', 'root:root 0644, reload haproxy'],
    ]);
  });

  it('remove the files of options that are no longer set', () => {
    const access = accessByPath(tasksWith({ haproxy_install: 'package', haproxy_check: 'amqp' }));
    assert.deepEqual(
      Object.keys(access).filter((path) => access[path] === 'absent'),
      ['/etc/profile.d/haproxy.sh', '/etc/haproxy/front.pem', '/etc/haproxy/check-login.map'],
    );
  });

  it("keep a copy of the administrator's unit when they adopt it", () => {
    const task = taskNamed(tasksWith({ haproxy_adopt: [ADMIN_UNIT] }), ADMIN_UNIT);
    assert.deepEqual(
      [accessByPath([task])[ADMIN_UNIT], argumentsOf(task).backup],
      ['absent, restart haproxy', true],
    );
  });

  it('create a system account that cannot log in, and enable the service', () => {
    const tasks = tasksWith({ haproxy_user: 'lb', haproxy_group: 'lbs' });
    const { system, createHome, shell, group } = argumentsOf(taskNamed(tasks, 'user lb'));
    assert.deepEqual([system, createHome, shell, group], [true, false, '/usr/sbin/nologin', 'lbs']);
    assert.equal(argumentsOf(taskNamed(tasks, 'group lbs')).system, true);
    assert.deepEqual(argumentsOf(first(tasks.slice(-1))), {
      name: 'haproxy',
      state: 'started',
      enabled: true,
    });
  });

  it('are all selected by --tags config, except for the chroot and the service', () => {
    for (const vars of [SECRETS, { haproxy_install: 'package', haproxy_front_addresses: [VIP] }]) {
      const others = tasksWith(vars).filter(({ options }) => !options.tags?.includes('config'));
      assert.deepEqual(
        others.map(({ type, options }) => [type, options.tags]),
        [
          ['directory', undefined],
          ['service', ['service']],
        ],
      );
    }
  });

  it('allow binding to absent addresses once per address family', () => {
    const families = (...haproxy_front_addresses: string[]) =>
      titlesOf(networkTasks(varsWith({ haproxy_front_addresses }))).map(
        (title) => /net\.(\w+)\.ip_nonlocal_bind/.exec(title)?.[1],
      );
    assert.deepEqual(
      [families(), families(VIP), families('fd00::1', VIP, 'fd00::2')],
      [[], ['ipv4'], ['ipv6', 'ipv4']],
    );
  });

  it('end the certificate with one newline, and use it only for a managed TLS port', () => {
    const text = pem().reveal();
    for (const haproxy_tls_pem of [text, text.trim()])
      assert.equal(certificateOf(varsWith({ ...SECRETS, haproxy_tls_pem }))?.reveal(), text);
    assert.equal(certificateOf(varsWith({ haproxy_tls_pem: text })), undefined);
    const hosts = haproxyHosts(
      SECRETS,
      { ...SECRETS, haproxy_install: 'keep' },
      { haproxy_tls_pem: text },
      { haproxy_tls_port: 5674 },
    );
    assert.deepEqual(
      hosts.map((host) => wantedPem(host).length),
      [1, 0, 0, 0],
    );
  });
});

describe('the scripts of haproxy-build', () => {
  const { box, createOld, verbsOf } = useSystemd();
  const READ = [
    ...['haproxy.cfg', 'users.cfg', 'front.pem', 'check-login.map'].map((name) => `/etc/haproxy/${name}`),
    '/usr/app/haproxy/current',
  ];

  for (const [path, verbs] of [
    ...READ.map((each) => [each, 'reload'] as const),
    [UNIT, 'restart'],
    ['unrelated', ''],
  ] as const)
    it(`${verbs || 'do nothing'} after a change of ${path}`, async () => {
      await createOld('/run/haproxy/haproxy.pid', UNIT, ...READ);
      assert.equal(
        await verbsOf(sh`touch ${path}
${handlers(varsWith(SECRETS)).reload.script}`),
        verbs,
      );
    });

  it('let HAProxy check each file before it is replaced', async () => {
    box().standIn('haproxy', 'echo "$*"; cat; exit 1');
    await box().run(
      sh`mkdir -p /usr/app/haproxy/current/sbin; cp "$(command -v haproxy)" /usr/app/haproxy/current/sbin`,
    );
    for (const [name, expected] of [
      ['haproxy.cfg', /^-c -f new -f \S+users.cfg$/],
      ['users.cfg', /^-c -f new -f \/dev\/stdin\nlisten /],
      ['front.pem', /bind \S+ ssl crt new\n/],
    ] as const) {
      const { validate } = argumentsOf<{ validate(path: Script): Script }>(
        taskNamed(tasksWith(SECRETS), name),
      );
      const { code, stdout } = await box().run(validate(sh`new`));
      assert.equal(code, 1);
      assert.match(stdout, expected);
    }
  });
});
