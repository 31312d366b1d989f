import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { type ComposeWant, compose, git, type Pending } from '../../../lib/index.ts';

const path = '/srv/shop';

function row(service: string, given: Readonly<Record<string, string>> = {}): string {
  const { hash = 'h', id = 'i', image = 'app:1', state = 'running none 0', from = path } = given;
  return `container shop-${service}-1 ${service} ${hash} ${id} ${image} ${state} time ["${from}","${from}/compose.yaml",null]`;
}

/** The assessment for a probe that has found these services and rows. The host has the image `app:1`. */
function assess(services: Record<string, object>, rows: readonly string[], want: Partial<ComposeWant> = {}) {
  const all = Object.entries(services).map(([name, each]) => [name, { image: 'app:1', ...each }]);
  const stdout = [
    `config ${JSON.stringify({ name: 'shop', services: Object.fromEntries(all) })}`,
    ...Object.keys(services).flatMap((name) => [`hash ${name} h`, `defined ${name}`]),
    'image app:1 i',
    'project shop',
    ...rows,
  ].join('\n');
  return compose({ path, ...want }).assess({ code: 0, stdout, stderr: '' }, []);
}

const changes = (...given: Parameters<typeof assess>) =>
  assess(...given).changes.map(({ what, to }) => `${what} ${to}`);

describe('compose', () => {
  const cases: readonly (readonly [object, Record<string, string> | undefined, string])[] = [
    [{}, undefined, 'created: it has no container'],
    [{}, { hash: 'old' }, 'recreated: its configuration or environment has changed'],
    [{}, { id: 'old' }, 'recreated: its tag has moved to another image'],
    [{ deploy: { replicas: 2 } }, {}, 'scaled: it has 1 of 2 replicas'],
    [{ scale: 0 }, {}, 'removed: it has 0 replicas'],
    [{}, { state: 'running unhealthy 0' }, 'restarted: it is unhealthy'],
    [{}, { state: 'paused none 0' }, 'restarted: it is paused'],
    [{}, { state: 'exited unhealthy 0' }, 'started: it has exited with code 0'],
    [{}, { state: 'running starting 0' }, 'awaited: it is not healthy yet'],
  ];
  for (const [service, container, expected] of cases)
    it(`reports a service as ${expected}`, () => {
      assert.deepEqual(changes({ web: service }, container ? [row('web', container)] : []), [
        `service web ${expected}`,
      ]);
    });

  it('accepts healthy services and finished jobs, and repeats a job that has failed', () => {
    const services = {
      web: { depends_on: { migrate: { condition: 'service_completed_successfully' } } },
      migrate: {},
      seed: {},
    };
    const rows = (code: number) => [
      row('web', { state: 'running healthy 0' }),
      row('migrate', { state: 'exited none 0' }),
      row('seed', { state: `exited none ${code}` }),
    ];
    assert.deepEqual(changes(services, rows(0), { jobs: ['seed'] }), []);
    assert.deepEqual(changes(services, rows(1), { jobs: ['seed'] }), [
      'service seed started: it has exited with code 1',
    ]);
    assert.throws(() => changes(services, [], { jobs: ['sed'] }), /the job sed is none of the services/);
  });

  it('touches only the services that it names, which include what depends_on asks for', () => {
    const services = {
      web: { depends_on: { migrate: { condition: 'service_completed_successfully' } } },
      migrate: {},
      seed: {},
      proxy: { depends_on: { web: { condition: 'service_started' } } },
      cache: { depends_on: { web: { condition: 'service_started', restart: true } } },
    };
    const others = [
      ...['migrate', 'seed'].map((name) => row(name, { state: 'exited none 0' })),
      ...['proxy', 'cache'].map((name) => row(name)),
    ];
    const stateWith = (web: Record<string, string>) =>
      [services, [row('web', web), ...others], { jobs: ['seed'] }] as const;
    const scriptAfter = (web: Record<string, string>) => String(assess(...stateWith(web)).apply().script);
    assert.deepEqual(changes(...stateWith({ hash: 'old' })).slice(1), [
      'service migrate started: web waits for it',
      'service cache restarted: it restarts with web',
    ]);
    assert.match(scriptAfter({ hash: 'old' }), /^add_to_plan 'web migrate cache' web shop-cache-1$/m);
    assert.match(scriptAfter({ state: 'exited none 137' }), /^add_to_plan web '' ''$/m);
  });

  it('removes services that are not defined, but not those of other profiles', () => {
    const rows = [row('old'), row('debug'), 'defined debug'];
    assert.deepEqual(changes({}, rows), ['service old removed: the files do not define it']);
    const script = String(assess({}, rows).apply().script);
    assert.match(script, /docker rm shop-old-1 /);
    assert.doesNotMatch(script, /shop-debug-1/);
  });

  it('removes only the containers of its own files, also in the directory of the previous release', () => {
    const [want, from] = [{ project: 'shop' }, '/srv/previous'];
    assert.deepEqual(changes({}, [row('db')], { files: ['app.yml'] }), []);
    assert.match(String(assess({}, [row('db')], { files: ['app.yml'] }).warnings), /service db stays/);
    assert.deepEqual(changes({ web: {} }, [row('web'), row('db', { from })], want), []);
    assert.equal(changes({ web: {} }, [row('web', { from }), row('db', { from })], want).length, 1);
    const ignoring = 'variables {"services":{"x":{"environment":{"COMPOSE_IGNORE_ORPHANS":"true"}}}}';
    assert.deepEqual(changes({}, [row('db'), ignoring]), []);
  });

  /** The number of changes for a service in the network of another service, whose container has this label. */
  function changesWithLabel(label: string, web: object): number {
    const inspected = (service: string) => {
      const Labels = { 'com.docker.compose.service': service, 'com.docker.compose.config-hash': label };
      const names = { Id: `${service}-id`, Name: `/shop-${service}-1` };
      return `inspected ${JSON.stringify({ ...names, Config: { Labels }, NetworkSettings: {} })}`;
    };
    const rows = [row('vpn'), row('web', { hash: 'label' }), inspected('vpn'), inspected('web')];
    return changes({ vpn: {}, web: { ...web, network_mode: 'service:vpn' } }, rows).length;
  }

  it('accepts the label that up gives to a service in the network of another service', () => {
    const json = String.raw`{"image":"app:1","network_mode":"container:vpn-id","user":"\u0026$"}`;
    const count = (user: string) =>
      changesWithLabel(createHash('sha256').update(json).digest('hex'), { user });
    assert.deepEqual([count('&$$'), count('other')], [0, 1]);
  });

  it('accepts that label with the key order of Compose 5.6', () => {
    // From `config --hash` of Compose 5.5.1. Later versions keep the hash.
    const label = '7b0e50954583c1ecdddb269cc496d6a0790ee4529ce00ba49d65f15e1039fe5e';
    const web = {
      restart: 'always',
      container_name: 'web',
      post_start: [{ command: ['a'] }],
      command: null,
      entrypoint: null,
      user: 'nobody',
      healthcheck: { test: ['CMD', 'true'] },
      tty: true,
    };
    assert.deepEqual(
      [changesWithLabel(label, web), changesWithLabel(label, { ...web, restart: 'no' })],
      [0, 1],
    );
  });

  it('watches a service that has just crashed, and warns about repeated crashes', () => {
    const Config = { Labels: { 'com.docker.compose.service': 'web' } };
    const web = {
      Id: 'c1',
      Name: '/shop-web-1',
      Config,
      RestartCount: 3,
      State: { StartedAt: new Date(0) },
      NetworkSettings: {},
    };
    const counts = [29, 30, 600]
      .map((clock) => assess({ web: {} }, [row('web'), `inspected ${JSON.stringify(web)}`, `clock ${clock}`]))
      .map((each) => `${each.changes.length} ${each.warnings?.length}`);
    assert.deepEqual(counts, ['1 1', '0 1', '0 0']);
  });

  it('restarts a service with the stopped service whose network it uses', () => {
    const rows = [row('vpn', { state: 'exited none 1' }), row('web')];
    assert.equal(
      changes({ vpn: {}, web: { network_mode: 'service:vpn' } }, rows)[1],
      'service web restarted: it uses the network of vpn',
    );
  });

  it('recreates a service with the service whose network it uses', () => {
    const found = changes({ vpn: {}, web: { network_mode: 'service:vpn' } }, [
      row('vpn', { hash: 'old' }),
      row('web'),
    ]);
    assert.equal(found[1], 'service web recreated: it is attached to vpn');
  });

  it('takes over the project of another directory with the same name only on request', () => {
    const rows = [row('web', { from: '/opt/shop' })];
    assert.throws(() => changes({ web: {} }, rows), /created from \/opt\/shop: set project: 'shop'/);
    assert.deepEqual(changes({ web: {} }, rows, { project: 'shop' }), []);
  });

  it('names a limit that differs from the file, but none that is equal or that Docker has dropped', () => {
    const settingOf = (web: object, settings: object) => {
      const HostConfig = { RestartPolicy: { Name: 'no', MaximumRetryCount: 0 }, ...settings };
      const inspected = JSON.stringify({ Id: 'c', Name: '/shop-web-1', HostConfig, NetworkSettings: {} });
      const [change] = assess({ web }, [row('web'), `inspected ${inspected}`]).changes;
      return change && (/^recreated: its (.*) has changed/.exec(change.to ?? '')?.[1] ?? change);
    };
    const limits = { deploy: { resources: { limits: { memory: '67108864', cpus: 0.7, pids: 9 } } } };
    for (const [web, settings, expected] of [
      [limits, { Memory: 67108864, MemorySwap: 134217728, NanoCpus: 699999988, PidsLimit: 9 }, undefined],
      [limits, { Memory: 0, NanoCpus: 0, PidsLimit: null }, undefined],
      [
        { mem_limit: '1024', cpus: 2, cpuset: '0' },
        { Memory: 1024, NanoCpus: 2e9, CpusetCpus: '0' },
        undefined,
      ],
      [limits, { Memory: 1e9 }, 'memory limit'],
      [{}, { NanoCpus: 5e8 }, 'CPU limit'],
      [{}, { CpusetCpus: '1' }, 'cpuset'],
      [
        { restart: 'on-failure:3' },
        { RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 9 } },
        'restart policy',
      ],
    ] as const)
      assert.equal(settingOf(web, settings), expected, JSON.stringify(settings));
  });

  it('rejects a rolling service that cannot run twice, and accepts one that can', () => {
    const healthcheck = { test: ['CMD', 'true'] };
    const rolling = (web: object, rows: readonly string[] = []) =>
      assess({ web }, rows, { rolling: ['web'] });
    for (const [web, reason] of [
      [{ healthcheck, ports: [{ target: 80, published: '80' }] }, /host port 80/],
      [{ healthcheck, network_mode: 'host' }, /network_mode host/],
      [{ healthcheck, networks: { back: { ipv4_address: '192.0.2.2' } } }, /fixed address/],
      [{ healthcheck: { disable: true } }, /no health check/],
      [{}, /no health check/],
    ] as const)
      assert.throws(() => rolling(web), reason);
    assert.equal(
      rolling({ healthcheck, ports: [{ target: 80 }], networks: { back: null } }).changes.length,
      1,
    );
    assert.equal(rolling({}, ['checked app:1']).changes.length, 1);
  });

  it('replaces a rolling service instead of starting one of its replicas', () => {
    const second = (state: string) => row('web', { state }).replace('web-1', 'web-2');
    const plan = (scale: number, ...rows: readonly string[]) =>
      changes({ web: { scale } }, ['checked app:1', row('web'), ...rows], { rolling: ['web'] }).join();
    assert.match(plan(2), /beside the old containers: it has 1 of 2/);
    assert.match(plan(2, second('exited none 1')), /beside the old containers: it has exited/);
    assert.match(plan(2, second('running unhealthy 0')), /beside the old containers: it is unhealthy/);
    assert.match(plan(1, second('running healthy 0')), /scaled: it has 2 of 1/);
  });

  it('keeps the values of variables out of its state', () => {
    const { state } = assess({ web: { environment: { TOKEN: 'tok-123456' } } }, []);
    assert.doesNotMatch(JSON.stringify(state), /tok-123456/);
    assert.equal(compose({ path }).probe.isPrivate, true);
  });

  it('asks for a declaration if images may change unnoticed', () => {
    const services = { web: { build: {} }, db: { image: 'db:1', pull_policy: 'always' } };
    assert.throws(
      () => assess(services, [], { build: 'missing' }),
      /pull_policy of service db has no effect: set pull to /,
    );
    assert.throws(() => assess(services, [], { pull: 'missing' }), /service web .*: set build to /);
    assert.deepEqual(assess(services, [], { build: 'missing', pull: 'always' }).warnings, []);
  });

  it('has no undo for the deletion of volumes', () => {
    const want = { state: 'absent', removeVolumes: true } as const;
    assert.deepEqual(changes({}, ['volume shop_data'], want), ['volume shop_data deleted']);
    assert.equal(compose({ path, ...want }).hasUndo, false);
    assert.equal(compose({ path, state: 'absent' }).hasUndo, true);
  });

  it('does not guess files that an earlier task would fetch', () => {
    const clone = git({ repo: '/r', path });
    const pending: Pending[] = [{ ...clone, task: clone.title }];
    assert.throws(() => compose({ path }).preview?.(pending), /compose.yaml is not known yet/);
  });

  it('rejects invalid arguments', () => {
    assert.throws(() => compose({ path: 'shop' }), /not an absolute path/);
    assert.throws(() => compose({ path, project: 'My Shop' }), /not the name of a Compose project/);
    assert.throws(() => compose({ path, files: [] }), /empty list of files/);
    assert.throws(() => compose({ path, removeVolumes: true }), /only with state: 'absent'/);
  });
});
