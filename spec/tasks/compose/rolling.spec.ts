import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { app, eachShop, needs, waitsFor } from './shop.ts';

const data = { volumes: [{ source: 'data', target: '/data' }] };

/** The commands that give a service of one replica a second container, and stop the first. */
const roll = (name: string, scales = '') => [
  `up --no-start ${scales}--scale ${name}=2 ${name}`,
  `hide ${name}-2`,
  `up --no-deps --scale ${name}=2 ${name}`,
  `show ${name}-2`,
  `stop ${name}-1`,
];
const recreate = (name: string) => [
  `up --no-start --force-recreate --no-deps ${name}`,
  `up --no-deps ${name}`,
];

describe('the Docker commands of a rolling release @full', function () {
  this.timeout('3m');
  const { deploy, undo, state, docker, world } = eachShop();

  it('run jobs first, update the other services after the switch, and remove the old containers last @ci', async () => {
    const release = (image: string) => ({
      migrate: { image, command: ['exit', '0'] },
      app: app(image, waitsFor('migrate')),
      worker: { image },
    });
    await deploy(release('1'));
    const { changes, said } = await deploy(release('2'));
    assert.deepEqual(
      [said, changes],
      ['', [...recreate('migrate'), ...roll('app'), ...recreate('worker'), 'rm app-1']],
    );
    assert.deepEqual((await deploy(release('2'))).changes, []);
  });

  it('remove a renamed database before its successor starts, also in undo', async () => {
    const release = (name: string) => ({ [name]: { image: 'db', ...data }, app: app(name, needs(name)) });
    await deploy(release('db'));
    const { changes } = await deploy(release('postgres'));
    assert.deepEqual(changes, ['stop db-1', 'rm db-1', ...recreate('postgres'), ...roll('app'), 'rm app-1']);
    assert.deepEqual(
      (await undo()).changes.filter((each) => !/^(?:create|rename)/.test(each)),
      [
        'stop postgres-1',
        'rm postgres-1',
        'start db-1',
        'hide app-1',
        'start app-1',
        'show app-1',
        'stop app-2',
        'rm app-2',
      ],
    );
  });

  it('keep a service that only one version needs until that version has stopped, also in undo', async () => {
    await deploy({ app: app('1', needs('cache')), cache: { image: 'cache' } });
    assert.deepEqual((await deploy({ app: app('2') })).changes, [
      ...roll('app'),
      'stop cache-1',
      'rm cache-1',
      'rm app-1',
    ]);
    await deploy({ app: app('3', needs('cache')), cache: { image: 'cache' } });
    assert.deepEqual((await undo()).changes.slice(-4), [
      'stop app-3',
      'rm app-3',
      'stop cache-1',
      'rm cache-1',
    ]);
  });

  it('remove a service first in undo if one that it may have replaced returns', async () => {
    await deploy({ cron: { image: 'cron' }, app: app('1') });
    const { changes } = await deploy({ timer: { image: 'cron' }, app: app('2') });
    assert.deepEqual(changes.slice(5, 8), ['stop cron-1', 'rm cron-1', recreate('timer')[0]]);
    assert.deepEqual(
      (await undo()).changes.filter((each) => /^(?:start|stop) (?:cron|timer)/.test(each)),
      ['stop timer-1', 'start cron-1'],
    );
  });

  it('remove a service before a job gets its volume, and start its successor at once', async () => {
    await deploy({ db: { image: 'db', ...data }, app: app('1') });
    const upgrade = { image: 'db', command: ['exit', '0'], ...data };
    const { changes } = await deploy({
      upgrade,
      postgres: { image: 'db', ...data, ...waitsFor('upgrade') },
      app: app('2'),
    });
    assert.deepEqual(changes, [
      'stop db-1',
      'rm db-1',
      ...recreate('upgrade postgres'),
      ...roll('app'),
      'rm app-1',
    ]);
  });

  it('keep the successor of a removed database after a bad release, and say so', async () => {
    await deploy({ db: { image: 'db' }, app: app('1') });
    const { said } = await deploy({ postgres: { image: 'db' }, app: app('bad', needs('postgres')) });
    assert.match(said, /of app keep running, but only undo reverts the change to db postgres/);
    assert.deepEqual(state(), ['app-1 1 running', 'postgres-1 db running']);
  });

  for (const [title, resource] of [
    ['volume', data],
    ['host port', { ports: [{ published: '5432' }] }],
  ] as const)
    it(`stop a later service first if an earlier one gets its ${title}`, async () => {
      await deploy({ all: { image: '1', ...resource }, app: app('1') });
      const { changes } = await deploy({
        all: { image: '2' },
        db: { image: 'db', ...resource },
        app: app('2', needs('db')),
      });
      assert.deepEqual(changes, [
        'stop all-1',
        ...recreate('db'),
        ...roll('app'),
        ...recreate('all'),
        'rm app-1',
      ]);
    });

  it('start a service again that has made way for a failed job, and stop no reader of the volume', async () => {
    const release = (image: string, code: string) => ({
      migrate: { image, command: ['exit', code], ...data },
      worker: { image, ...data },
      proxy: { image, volumes: [{ source: 'data', target: '/data', read_only: true }] },
      app: app(image, waitsFor('migrate')),
    });
    await deploy(release('1', '0'));
    const { changes } = await deploy(release('2', '3'));
    assert.deepEqual(changes, ['stop worker-1', ...recreate('migrate'), 'rm migrate-1', 'start worker-1']);
  });

  it('keep a renamed rolling service until its successor serves, also in undo', async () => {
    await deploy({ app: app('1') });
    const web = app('2', { networks: { default: { aliases: ['app'] } } });
    const { changes } = await deploy({ web }, { rolling: ['web'] });
    assert.deepEqual(changes.slice(-3), ['show web-1', 'stop app-1', 'rm app-1']);
    assert.deepEqual((await undo()).changes.slice(-3), ['show app-1', 'stop web-1', 'rm web-1']);
  });

  it('follow depends_on through other services, also in undo', async () => {
    const release = (image: string) => ({
      app: app(image, needs('cache')),
      cache: { image, ...needs('api') },
      api: app(image),
    });
    const want = { rolling: ['app', 'api'] };
    await deploy(release('1'), want);
    assert.deepEqual((await deploy(release('2'), want)).changes, [
      ...roll('api'),
      ...recreate('cache'),
      ...roll('app').with(0, 'up --no-start --scale app=2 --scale api=2 app'),
      'rm api-1 app-1',
    ]);
    assert.deepEqual(
      (await undo()).changes.filter((each) => /^(?:start|stop) ap/.test(each)),
      ['start api-1', 'stop api-2', 'start app-1', 'stop app-2'],
    );
  });

  it('do not let an older Compose scale a rolling dependency down', async () => {
    docker().isOld = true;
    await deploy({ app: app('1'), worker: { image: '1', ...needs('app') } });
    docker().find('shop-app-1').health = 'unhealthy';
    const { changes } = await deploy({ app: app('1'), worker: { image: '2', ...needs('app') } });
    assert.deepEqual(changes, [...roll('app'), ...recreate('worker'), 'rm app-1']);
  });

  it('stop no rolling service that shares a volume with a later service, and leave no note', async () => {
    const release = (image: string) => ({ app: app(image, data), worker: { image, ...data } });
    await deploy(release('1'));
    assert.deepEqual((await deploy(release('2'))).changes, [
      ...roll('app'),
      ...recreate('worker'),
      'rm app-1',
    ]);
    assert.equal(existsSync(`${world().top}/deployments.1/shop/retiring`), false);
  });

  it('replace a renamed service that an interruption has left without its aliases', async () => {
    await deploy({ app: app('1') });
    const [old, web] = [
      docker().find('shop-app-1'),
      app('2', { networks: { default: { aliases: ['app'] } } }),
    ];
    await deploy({ web }, { rolling: ['web'] });
    docker().find('shop-web-1').aliases = null;
    docker().containers.push({ ...old, status: 'running' });
    const { changes } = await deploy({ web }, { rolling: ['web'] });
    assert.deepEqual(changes.slice(-3), ['show web-1', 'stop app-1', 'rm app-1']);
  });

  it('start no stopped replica of the old version', async () => {
    await deploy({ app: app('1', { scale: 2 }) });
    docker().find('shop-app-2').status = 'exited';
    const { changes } = await deploy({ app: app('2', { scale: 2 }) });
    assert.deepEqual(changes.slice(0, 2), ['up --no-start --scale app=4 app', 'rm app-2']);
    assert.deepEqual(state(), ['app-3 2 running', 'app-4 2 running']);
  });

  it('drain the old containers with the hooks of the file and of the option @ci', async () => {
    const hook = {
      command: ['sh', '-c', 'echo "$A": "b"'],
      user: '7',
      working_dir: '/tmp',
      environment: { A: '": null', B: null },
    };
    await deploy({ app: app('1') });
    const { changes, said } = await deploy(
      { app: app('2', { pre_stop: [hook, { command: ['sync'] }] }) },
      { preStop: { app: "echo '$é'" } },
    );
    assert.deepEqual(
      [said, changes.slice(3)],
      ['', ['show app-2', ...Array(3).fill('hook app-1'), 'stop app-1', 'rm app-1']],
    );
    assert.deepEqual(docker().hooks, [
      { Cmd: ['sh', '-c', "echo '$é'"] },
      { Cmd: hook.command, user: '7', WorkingDir: '/tmp', Env: ['A=": null', 'B'] },
      { Cmd: ['sync'] },
    ]);
  });

  it('drain the surplus replicas with the option preStop, and only scale down without it', async () => {
    const replicas = (count: number) => ({ app: app('1', { scale: count }) });
    for (const count of [1, 3]) await deploy(replicas(count));
    assert.doesNotMatch((await deploy(replicas(2))).changes.join(), /hide|hook/);
    const drained = { preStop: { app: ':' } };
    const { changes } = await deploy(replicas(1), drained);
    assert.match(changes.join(), /show app-\d,hook app-\d,hook app-\d,stop /);
    assert.equal(state().length, 1);
    assert.deepEqual((await deploy(replicas(1), drained)).changes, []);
  });

  for (const [result, warning] of [
    ['"Running":false,"ExitCode":1,', /^a pre_stop hook has failed in shop-app-1/],
    ['"Running":true,"ExitCode":null,', /^a pre_stop hook of shop-app-1 has not finished after 1 s/],
  ] as const)
    it(`warn, and stop the container, if a hook ends with ${result}`, async () => {
      await deploy({ app: app('1') });
      docker().hookResult = result;
      assert.match((await deploy({ app: app('2') }, { preStop: { app: ':' }, within: 1 })).said, warning);
      assert.deepEqual(state(), ['app-2 2 running']);
    });

  it('give an old container its own post_start hooks, or none, after a late failure', async () => {
    for (const hooks of [[{ command: ['old'] }], []]) {
      docker().onCommand = () => {};
      await deploy({ app: app(`1.${hooks.length}`, hooks.length > 0 ? { post_start: hooks } : {}) });
      const [old] = docker().containers.map(({ name }) => name);
      docker().hooks.length = 0;
      docker().onCommand = (command) => {
        if (command !== `stop ${old}`) return;
        for (const each of docker().containers) if (each.name !== old) each.health = 'unhealthy';
      };
      const { said } = await deploy({ app: app('2', { post_start: [{ command: ['new'] }] }) });
      assert.match(said, /old containers of app run again/);
      assert.deepEqual(
        docker().hooks,
        hooks.map(({ command }) => ({ Cmd: command })),
      );
    }
  });

  it('run the post_start hook of the restored file in undo', async () => {
    await deploy({ app: app('1', { post_start: [{ command: ['warm'] }] }) });
    await deploy({ app: app('2') });
    await undo();
    assert.deepEqual(docker().hooks, [{ Cmd: ['warm'] }]);
  });
});
