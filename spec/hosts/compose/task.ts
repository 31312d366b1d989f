import assert from 'node:assert/strict';
import { compose, directory, file } from '../../../lib/index.ts';
import { quote } from '../../../lib/util/sh.ts';
import { on } from '../support/lab.ts';
import {
  changesOf,
  HOST,
  ids,
  image,
  logins,
  names,
  page,
  path,
  play,
  project,
  push,
  registry,
  removeProject,
  rollBack,
  serve,
  undo,
} from './host.ts';

export function taskTests(): void {
  it('notices env_file, converges with shared networks and jobs, and rolls back a removal', async () => {
    const services = {
      migrate: { image, command: ['sh', '-c', 'exit 0'] },
      app: {
        image,
        env_file: 'app.env',
        depends_on: { migrate: { condition: 'service_completed_successfully' } },
      },
      side: { image, command: 'sleep 900', network_mode: 'service:app' },
    };
    const old = { old: { image, profiles: ['extra'] } };
    const tasks = (color: string, more = {}) => [
      directory({ path }),
      file({ path: `${path}/app.env`, content: `COLOR=${color}\n` }),
      ...project({ ...services, ...more }, { profiles: ['extra'] }),
    ];
    assert.deepEqual(await changesOf(tasks('red', old), true), await changesOf(tasks('red', old)));
    assert.deepEqual(await changesOf(tasks('red', old)), []);
    const expected = [
      'service app recreated: its configuration or environment has changed',
      'service migrate started: app waits for it',
      'service side recreated: it is attached to app',
      'service old removed: the files do not define it',
    ];
    assert.deepEqual(await changesOf(tasks('blue'), true), expected);
    assert.deepEqual(await changesOf(tasks('blue')), expected);
    assert.equal(await names(), 'myapp-app-1 myapp-migrate-1 myapp-side-1');
    await rollBack();
    assert.equal(await on(HOST, `docker exec myapp-app-1 sh -c 'echo $COLOR'`), 'red');
    assert.deepEqual(await changesOf(tasks('red', old)), []);
  });

  it('leaves a finished job and a dependent service alone, also in a rollback', async () => {
    const services = (color: string) => ({
      app: { image, environment: { color }, volumes: ['data:/data'] },
      proxy: { image, depends_on: ['app'] },
      seed: { image, volumes: ['data:/data'], command: ['sh', '-c', 'echo seeded >>/data/log'] },
    });
    const release = (color: string) => project(services(color), { jobs: ['seed'] });
    const proxyId = () => on(HOST, 'docker ps --quiet --filter name=myapp-proxy');
    const state = () => on(HOST, `docker exec myapp-app-1 sh -c 'echo $color; cat /data/log' | xargs`);
    await changesOf(release('red'));
    const first = await proxyId();
    await changesOf(release('blue'));
    assert.deepEqual([await state(), await proxyId()], ['blue seeded', first]);
    await rollBack();
    assert.deepEqual([await state(), await proxyId()], ['red seeded', first]);
  });

  it('follows a tag that moves, and rolls back to the previous image', async () => {
    const tasks = project(
      { app: { image: 'localhost:5000/shop:latest', ports: ['8081:80'] } },
      { pull: 'always' },
    );
    await registry(push('latest', serve('first')));
    await changesOf(tasks);
    assert.deepEqual(await changesOf(tasks), []);
    await registry(push('latest', serve('second')));
    assert.deepEqual(await changesOf(tasks), [
      'images updated',
      'service app recreated: its tag has moved to another image',
    ]);
    assert.equal(await page(8081), 'second');
    await rollBack();
    assert.equal(await page(8081), 'first');
  });

  it('builds an image, and undoes a first deployment', async () => {
    const dockerfile = file({ path: `${path}/Dockerfile`, content: `FROM ${image}\nCOPY Dockerfile /\n` });
    await changesOf([
      directory({ path }),
      dockerfile,
      ...project({ app: { build: '.' } }, { build: 'missing' }),
    ]);
    assert.equal(await on(HOST, 'docker exec myapp-app-1 cat /Dockerfile | tail -n 1'), 'COPY Dockerfile /');
    await rollBack();
    assert.equal(await names(), '');
  });

  it('fails for a service that keeps restarting, and for a failed dependency', async () => {
    const crash = { image, command: ['sh', '-c', 'echo no database; exit 3'] };
    const loop = await play(project({ app: { ...crash, restart: 'always' } }, { within: 4 }));
    assert.match(loop.said, /^service app keeps restarting after 4 s\n.*no database/s);
    // Otherwise the next run may find the container between two crashes, and warn about it first.
    await removeProject();
    const app = { image, depends_on: { migrate: { condition: 'service_completed_successfully' } } };
    const { said } = await play(project({ app, migrate: crash }));
    assert.match(said, /^service migrate has exited with code 3\n.*no database/s);
  });

  it('rolls back a bad release after its retry', async () => {
    const crash = { image, command: ['sh', '-c', 'exit 3'], restart: 'always' };
    await changesOf(project({ app: { image, ports: ['8081:80'] } }));
    for (const _ of [1, 2]) assert.equal((await play(project({ app: crash }, { within: 2 }))).exitCode, 2);
    await rollBack();
    assert.equal(await page(8081), 'one');
  });

  it('applies and rolls back configs and secrets, and rejects other network and volume settings', async () => {
    const app = { image, configs: ['conf'], secrets: ['token', 'key'], volumes: ['data:/data'] };
    const tasks = ({ conf = 'a', token = 'a', key = 'a', subnet = '10.77.1.0/24', data = {} }) => {
      const definitions = {
        services: { app, other: { image } },
        configs: { conf: { content: `<$$${conf}>` } },
        secrets: { token: { environment: 'TOKEN' }, key: { file: 'key' } },
        networks: { default: { ipam: { config: [{ subnet }] } } },
        volumes: { data },
      };
      return [
        directory({ path }),
        file({ path: `${path}/.env`, content: `TOKEN='$${token}'\n` }),
        file({ path: `${path}/key`, content: key }),
        file({ path: `${path}/compose.yaml`, content: JSON.stringify(definitions) }),
        compose({ path, logins }),
      ];
    };
    const seen = () => on(HOST, 'docker exec myapp-app-1 cat /conf /run/secrets/token /run/secrets/key');
    const other = () => on(HOST, 'docker ps --quiet --filter name=myapp-other');
    await changesOf(tasks({}).slice(0, -1));
    await on(HOST, `cd ${quote(path)}; docker compose up --detach`);
    assert.deepEqual(await changesOf(tasks({})), []);
    const adopted = await other();
    for (const [what, given, text] of [
      ['config conf', { conf: 'b' }, '<$b>$aa'],
      ['secret token', { conf: 'b', token: 'b' }, '<$b>$ba'],
      ['secret key', { conf: 'b', token: 'b', key: 'b' }, '<$b>$bb'],
    ] as const) {
      const expected = [`service app recreated: its ${what} has changed`];
      assert.deepEqual(await changesOf(tasks(given), true), expected);
      assert.deepEqual(await changesOf(tasks(given)), expected);
      assert.equal(await seen(), text);
    }
    await rollBack();
    assert.equal(await seen(), '<$b>$ba');
    await changesOf(tasks({ conf: 'c', token: 'b' }));
    await rollBack();
    assert.deepEqual(await changesOf(tasks({ conf: 'b', token: 'b' })), []);
    const before = await ids();
    assert.match(
      (await play(tasks({ subnet: '10.77.2.0/24' }))).said,
      /network myapp_default .* ipam.config/,
    );
    const data = { driver_opts: { type: 'tmpfs', device: 'tmpfs' } };
    assert.match((await play(tasks({ data }))).said, /volume myapp_data .* driver_opts.device/);
    assert.deepEqual([await ids(), await other()], [before, adopted]);
  });

  it('rolls back a variable of the option env', async () => {
    const [folder, definition] = project({ app: { image, environment: ['COLOR'] } });
    for (const COLOR of ['red', 'blue'])
      await changesOf(
        [folder, definition, compose({ path }, { env: { COLOR } })].flatMap((task) => task ?? []),
      );
    await rollBack();
    assert.equal(await on(HOST, `docker exec myapp-app-1 sh -c 'echo $COLOR'`), 'red');
  });

  it('removes a project, and its volumes only on request', async () => {
    const volumes = () => on(HOST, 'docker volume ls --quiet --filter name=myapp');
    await changesOf(project({ app: { image, volumes: ['data:/data'] } }));
    await changesOf([compose({ path, state: 'absent' })]);
    assert.deepEqual([await names(), await volumes()], ['', 'myapp_data']);
    await rollBack();
    assert.equal(await names(), 'myapp-app-1');
    await changesOf([compose({ path, state: 'absent', removeVolumes: true })]);
    assert.deepEqual([await names(), await volumes()], ['', '']);
    assert.match((await undo()).said, /undo can't roll back "compose/);
  });
}
