import assert from 'node:assert/strict';
import { nameOfStep } from '../../../lib/index.ts';
import { switchedTo } from '../../../roles/domain/haproxy/tasks/held.ts';
import { proxyPlatforms } from '../../../roles/domain/platforms/gates.ts';
import { backendsOf } from '../../../roles/haproxy-build/backends.ts';
import { keepsCertificate } from '../../../roles/haproxy-build/certificate.ts';
import {
  haproxyBuild,
  haproxySource,
  haproxySwitch,
  haproxyUpdate,
} from '../../../roles/haproxy-build/index.ts';
import { rememberInterruptions } from '../../../roles/haproxy-build/interruptions.ts';
import { keepsBrokers } from '../../../roles/haproxy-build/keeps-brokers.ts';
import { ownConfig, ownFiles } from '../../../roles/haproxy-build/own-files.ts';
import { freeAmqpPort } from '../../../roles/haproxy-build/ports.ts';
import { admitClients, checkAnswers, rolling } from '../../../roles/haproxy-build/steps.ts';
import { keepsNamesInSwitch } from '../../../roles/haproxy-build/tls-switch.ts';
import { running } from '../domain/rabbitmq/nodes.ts';
import { haproxyHosts } from '../proxy-scene.ts';
import {
  argumentsOf,
  assertMatches,
  type Facts,
  first,
  scene,
  taskNamed,
  titlesOf,
  UNREACHABLE,
} from '../scene.ts';

const PACKAGE = { haproxy_install: 'package', haproxy_backend_hosts: 'all' };
const VERSION = { "version of HAProxy's package": 'HAProxy version 2.2.9' };

describe('the role haproxy-build', () => {
  it('runs its gates before the first change, and tests the brokers again before its turn', () => {
    for (const { definition } of [haproxyBuild, haproxyUpdate])
      for (const gate of [
        ownFiles,
        ownConfig,
        keepsBrokers,
        freeAmqpPort,
        keepsNamesInSwitch,
        keepsCertificate,
      ])
        assert.ok(definition.gates?.includes(gate) && gate.at?.includes('preflight'), gate.name);
    assert.ok(keepsBrokers.at?.includes('before'));
  });

  it('has variants that only update, or only compile', () => {
    const { gates, steps } = haproxyBuild.definition;
    // The gate of the platforms only warns there, which its own spec shows.
    const updating = haproxyUpdate.definition.gates?.map((gate) =>
      gate.name === proxyPlatforms.name ? { ...gate, check: proxyPlatforms.check } : gate,
    );
    assert.deepEqual(updating, gates?.slice(1));
    assert.deepEqual(haproxyUpdate.definition.steps.map(nameOfStep), steps.map(nameOfStep));
    assert.deepEqual(haproxySource.definition.steps.map(nameOfStep), [nameOfStep(first(steps))]);
  });

  const configure = (state: string) =>
    scene(
      haproxyHosts(PACKAGE, PACKAGE),
      { ...VERSION, 'state of haproxy': state },
      { differing: async (_, tasks) => tasks },
    ).tasksOf(rolling.changeStandby);

  it('installs the package, and writes a configuration for its version', async () => {
    const tasks = await configure('ActiveState=inactive');
    assert.match(titlesOf(tasks).join(), /user haproxy.*package haproxy.*haproxy.cfg.*service haproxy/);
    assert.match(
      String(argumentsOf(taskNamed(tasks, 'haproxy.cfg')).content),
      /option clitcpka\n +option srvtcpka\n/,
    );
  });

  it('reloads a stopped HAProxy only if its package may start it with old files', async () => {
    const isNotified = async (state: string) =>
      [taskNamed(await configure(state), 'package haproxy').options.notify ?? []].flat().length > 0;
    assert.deepEqual(
      [
        await isNotified('ActiveState=failed'),
        await isNotified('ActiveState=failed\nconfigured'),
        await isNotified('ActiveState=activating'),
      ],
      [false, true, true],
    );
  });

  it('backs up a running HAProxy first, and starts HAProxy also on a drained host', async () => {
    assert.match(first(await configure('running')).title, /^back up .* haproxy/);
    assert.equal((await configure('drained')).at(-1)?.type, 'service');
  });

  it('asks systemd for a service with another PID file only if a host adopts one', async () => {
    for (const haproxy_adopt of [[], ['/etc/haproxy/haproxy.cfg']]) {
      let asked = '';
      const facts: Facts = {
        ...VERSION,
        'state of haproxy'(_, { script }) {
          asked = String(script);
          return '';
        },
      };
      await rolling.changeStandby(scene(haproxyHosts(PACKAGE, { ...PACKAGE, haproxy_adopt }), facts).context);
      assert.equal(asked.includes('is-active'), haproxy_adopt.length > 0);
    }
  });

  it('writes only the configuration for a switch of clusters, without a reload', async () => {
    const { context, tasksOf } = scene(haproxyHosts(PACKAGE), VERSION);
    const [step] = haproxySwitch.definition.steps;
    assert.deepEqual(await tasksOf(step), []);
    context.handOff(switchedTo, 'green');
    const tasks = await tasksOf(step);
    assert.deepEqual(
      tasks.map(({ options }) => options.notify),
      [undefined],
    );
    assert.match(
      String(argumentsOf(first(tasks)).content),
      /option clitcpka\n +option srvtcpka\n.*server a /s,
    );
  });

  it('warns about a broker outside the cluster', async () => {
    const { context, warnings } = scene(haproxyHosts({}, {}), {
      'state of the broker': (host) => running(host),
    });
    await backendsOf(context);
    assertMatches(warnings, /no clients for b/);
  });

  it('keeps a drained or unreachable broker drained, and returns an undrained broker to service', async () => {
    const servers = ['a', 'b', 'c', 'd'].map(
      (name, index) => `    server ${name} 192.0.2.1${index + 1}:5672 check`,
    );
    const { tasksOf } = scene(haproxyHosts({}, {}, {}, {}), {
      'how HAProxy connects to the brokers': [
        ...servers,
        ...['a', 'b', 'c'].map((name) => `out drained.1-server-${name}`),
      ].join('\n'),
      'whether the host is drained': (host) => (host === 'c' ? UNREACHABLE : host === 'a'),
    });
    assertMatches(
      titlesOf(await tasksOf(admitClients)),
      /^take out a .* of a$/,
      /^put back b/,
      /^take out c/,
    );
  });

  it('asks every health port, and warns only about the reloads of this run', async () => {
    const notes: Record<string, string> = { a: '1 reload old', b: '2 reload old' };
    const asked: string[] = [];
    const { context, warnings } = scene(haproxyHosts({}, {}, {}, {}), {
      'HAProxy answers': (host) => void asked.push(host),
      'last reload of HAProxy': (host) => notes[host] ?? '',
    });
    await rememberInterruptions(context);
    Object.assign(notes, { b: '3 reload new', c: '4 restart new' });
    await checkAnswers({ ...context, check: true });
    assertMatches(warnings);
    await checkAnswers(context);
    assertMatches(warnings, /of b was reloaded.* 60m/, /of c was restarted/);
    assert.deepEqual(asked, ['a', 'b', 'c', 'd']);
  });
});

describe('the gates of haproxy-build', () => {
  const gateOf = (vars: object, facts: Facts) => scene(haproxyHosts(vars), facts).gate;

  it('show what would replace an unmanaged file, except for the passwords', async () => {
    const paths = [
      '/etc/haproxy/haproxy.cfg',
      '/etc/haproxy/users.cfg',
      '/usr/local/lib/systemd/system/haproxy.service',
      '/etc/systemd/system/haproxy.service',
    ];
    const facts: Facts = {
      'origin of files': (_, { script }) =>
        new Map(
          paths
            .filter((path) => String(script).includes(path))
            .map((path) => [path, { origin: 'foreign', text: 'old\n' }]),
        ),
    };
    assertMatches(
      await ownFiles.check(gateOf({}, facts)),
      /haproxy_extra_config.*\+listen/s,
      /it; to replace.*"haproxy_adopt".*'$/,
      /\+ExecStart/,
      /\+ExecStart/,
    );
    for (const vars of [{ haproxy_adopt: paths }, { haproxy_install: 'keep' }])
      assertMatches(await ownFiles.check(gateOf(vars, facts)));
  });

  it('reject a service that reads another file until that file is adopted', async () => {
    const facts = { 'configuration files of the running haproxy': '/etc/haproxy/haproxy.cfg\n/etc/x.cfg' };
    assertMatches(await ownConfig.check(gateOf({}, facts)), /haproxy.service reads \/etc\/x.cfg,/);
    assertMatches(await ownConfig.check(gateOf({ haproxy_adopt: ['/etc/x.cfg'] }, facts)));
  });

  it('reject port 5672 only if a broker on the same host has it on all addresses', async () => {
    const gate = (vars: object, listeners: object = {}) =>
      gateOf(
        { haproxy_front_port: 5672, haproxy_mqtt_port: 1884, ...vars },
        { 'listeners of the broker': { ports: [5672], hasAddress: false, ...listeners } },
      );
    assertMatches(
      await freeAmqpPort.check({ ...gate({}), group: () => haproxyHosts({}, {}) }),
      /uses port 5672/,
    );
    for (const valid of [
      gate({ haproxy_front_port: 5673 }),
      gate({ haproxy_install: 'keep' }),
      gate({ rabbit_config_listeners: ['5680'] }),
      gate({}, { ports: [5680] }),
      gate({}, { hasAddress: true }),
      { ...gate({}), group: () => haproxyHosts({}, {}).slice(1) },
      gateOf({ haproxy_front_port: 5672 }, { 'listeners of the broker': UNREACHABLE }),
    ])
      assertMatches(await freeAmqpPort.check(valid));
  });
});
