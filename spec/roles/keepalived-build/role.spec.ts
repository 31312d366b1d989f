import assert from 'node:assert/strict';
import { type HostView, nameOfStep } from '../../../lib/index.ts';
import { formerProxiesCanStop } from '../../../roles/keepalived-build/former-proxies.ts';
import { freeAddresses } from '../../../roles/keepalived-build/free-addresses.ts';
import { keepalivedBuild, keepalivedSource } from '../../../roles/keepalived-build/index.ts';
import { lintKeepalived } from '../../../roles/keepalived-build/lint.ts';
import { ownConfig, ownFiles } from '../../../roles/keepalived-build/own-files.ts';
import { obstacles, retire } from '../../../roles/keepalived-build/retire.ts';
import { validateKeepalived } from '../../../roles/keepalived-build/validate.ts';
import { known } from '../domain/rabbitmq/nodes.ts';
import { HEALTHY_KEEPALIVED, keepalivedHosts, keepalivedScene, SECOND_VIP, VIP } from '../proxy-scene.ts';
import {
  argumentsOf,
  assertMatches,
  type Facts,
  first,
  lintInput,
  summarize,
  titlesOf,
  UNREACHABLE,
} from '../scene.ts';

describe('the gates of keepalived-build', () => {
  it('run before the first change, but not for a compilation', () => {
    for (const gate of [ownFiles, ownConfig, freeAddresses, formerProxiesCanStop])
      assert.ok(
        keepalivedBuild.definition.gates?.includes(gate) && gate.at?.includes('preflight'),
        gate.name,
      );
    const { gates, steps } = keepalivedSource.definition;
    assert.deepEqual([gates, steps.map(nameOfStep)], [undefined, ['download and compile']]);
  });

  it('show what would replace an unmanaged file', async () => {
    const paths = [
      ...['keepalived.conf', 'auth.conf', 'check_haproxy'].map((name) => `/etc/keepalived/${name}`),
      '/usr/local/lib/systemd/system/keepalived.service',
      '/etc/systemd/system/keepalived.service',
    ];
    const facts: Facts = {
      'origin of files': (_, { script }) =>
        new Map(
          paths
            .filter((path) => String(script).includes(path))
            .map((path) => [path, { origin: 'foreign', text: 'old\n' }]),
        ),
    };
    const reasons = (vars: object) => ownFiles.check(keepalivedScene(vars, facts).gate);
    assertMatches(
      await reasons({}),
      /keepalived_extra_config.*\+vrrp_instance/s,
      /\+authentication/,
      /it; to replace.*"keepalived_adopt".*'$/,
      /\+ExecStart/,
      /\+ExecStart/,
    );
    for (const vars of [{ keepalived_adopt: paths }, { keepalived_install: 'keep' }])
      assertMatches(await reasons(vars));
  });

  it('reject a service that reads another file until that file is adopted', async () => {
    const facts = {
      'configuration files of the running keepalived': '/etc/keepalived/keepalived.conf\n/etc/x',
    };
    assertMatches(
      await ownConfig.check(keepalivedScene({}, facts).gate),
      /keepalived.service reads \/etc\/x,/,
      /^b:/,
    );
    assertMatches(await ownConfig.check(keepalivedScene({ keepalived_adopt: ['/etc/x'] }, facts).gate));
  });
});

describe('the retirement of a former proxy', () => {
  const survey = { former: [known('x', 'x')], unreachable: [known('y', 'y')], deleted: [], outdated: ['b'] };

  it('needs a run without --limit, and one proxy in service', async () => {
    const { gate } = keepalivedScene({}, { 'whether the host is drained': (host) => host === 'a' });
    assertMatches(await obstacles(gate, survey.former));
    const excluded = { ...known('x', 'x'), selection: () => ({ isOutsideLimit: true }) } as HostView;
    assertMatches(
      await obstacles({ ...gate, group: () => [...gate.next, excluded] }, survey.former),
      /without --limit/,
    );
    assertMatches(
      await formerProxiesCanStop.check(keepalivedScene({}, { 'whether the host is drained': true }).gate),
    );
  });

  it('is predicted once, and leaves an unreachable host in the record', async () => {
    const { context, warnings } = keepalivedScene({}, {}, { check: true });
    assert.deepEqual(
      context.hosts.map(await retire(context, survey, 'before')).map((tasks) => titlesOf(tasks)),
      [['stop the former proxy x'], []],
    );
    const after = context.hosts.map(await retire(context, survey, 'after'));
    assert.deepEqual(
      after.map((tasks) => tasks.map(argumentsOf)),
      [[], [{ names: ['a', 'b', 'y'] }]],
    );
    assertMatches(warnings, /y cannot be reached/);
  });

  it('waits for a proxy that is both configured and healthy', async () => {
    const { context } = keepalivedScene(
      {},
      {
        'proxy services of the host': (host) => (host === 'a' ? 'configured=yes' : UNREACHABLE),
        'readiness of Keepalived': (host) => (host === 'a' ? '' : HEALTHY_KEEPALIVED),
      },
    );
    await assert.rejects(retire(context, survey, 'after'), {
      kind: 'failed',
      why: 'Keepalived of a does not run',
    });
    await retire(context, { ...survey, former: [] }, 'after');
  });

  it('updates an outdated record only after Keepalived has changed', async () => {
    const { tasksOf } = keepalivedScene({}, { 'proxy services of the host': 'configured=yes\nproxy=a' });
    const steps = keepalivedBuild.definition.steps.filter((step) => nameOfStep(step)?.includes('former'));
    assert.deepEqual(await Promise.all(steps.map(async (step) => titlesOf(await tasksOf(step)))), [
      [],
      ['record of the proxies'],
    ]);
  });
});

describe('the variables of unlike proxies', () => {
  const lint = (rules: RegExp, ...inventory: object[]) =>
    summarize(lintKeepalived(lintInput(keepalivedHosts(...inventory))[0]), rules);

  for (const [variable, value, rule] of [
    ['keepalived_advert_int', 2, 'vrrp-disagree'],
    ['keepalived_auth_pass', 'other', 'vrrp-disagree'],
    ['keepalived_unicast', false, 'vrrp-disagree'],
    ['keepalived_virtual_router_id', 52, 'vip-held-twice'],
    ['keepalived_router_id', 'a', 'router-id-same'],
    ['keepalived_state', 'MASTER', 'vrrp-master-not-highest'],
  ] as const)
    it(`name ${variable} as the cause of ${rule}`, () =>
      assertMatches(
        lint(new RegExp(rule), { keepalived_unicast: true }, { [variable]: value }),
        new RegExp(` ${variable} `),
      ));

  it('need Keepalived 2.0.18 or a package', () => {
    const old = { keepalived_version: '2.0.17' };
    assert.deepEqual(
      lint(/old/, old, { keepalived_version: '2.0.18' }, { ...old, keepalived_install: 'package' }),
      ['error keepalived-too-old keepalived_version a'],
    );
  });

  it('may have a host route, or no prefix, for a virtual IP in another network', () => {
    assertMatches(
      lint(
        /subnet/,
        ...['/32', '', '/31'].map((prefix) => ({ keepalived_vips: [VIP, `198.51.100.1${prefix}`] })),
      ),
      /keepalived_vips c$/,
    );
  });

  function validate(inventory: object[], designOnly = false): void {
    const playHosts = keepalivedHosts(...inventory);
    validateKeepalived(playHosts, {
      playHosts,
      designOnly,
      group: () => [known('mq', '192.0.2.50')],
      placeOf: (_, file) => ({ file }),
    });
  }

  it('may list the virtual IPs in any order, but must agree in groups and preemption', () => {
    validate([{ keepalived_vips: [VIP, SECOND_VIP] }, { keepalived_vips: [SECOND_VIP, VIP] }]);
    for (const vars of [
      { keepalived_preempt: true },
      { keepalived_instances: [{ name: 'x', virtual_router_id: 52, vips: [SECOND_VIP] }] },
    ])
      assert.throws(
        () => validate([{}, {}, vars]),
        new RegExp(`${first(Object.keys(vars))} differs between a and c`),
      );
  });

  it('must not use the address of a broker', () =>
    assert.throws(() => validate([{ keepalived_vips: ['192.0.2.50'] }]), /host mq/));

  it('stop a run if a custom instance causes an outage, which the linter reports by itself', () => {
    const custom = (id: number, vip: string, more = '') => ({
      keepalived_interface: 'eth0',
      keepalived_extra_config: `vrrp_instance web {\ninterface eth0\nvirtual_router_id ${id}\n${more}\nvirtual_ipaddress {\n${vip}/24\n}\n}\n`,
    });
    assert.throws(() => validate([{}, custom(51, SECOND_VIP)]), {
      message: /51 is used for/,
      where: { file: 'keepalived_instances' },
    });
    assert.throws(() => validate([custom(60, VIP)]), /two virtual routers/);
    assert.throws(
      () => validate([custom(60, SECOND_VIP), custom(60, SECOND_VIP, 'advert_int 2')]),
      /advert_int differs/,
    );
    validate([custom(60, SECOND_VIP), custom(60, '198.51.100.1')]);
    validate([custom(60, VIP)], true);
  });
});
