import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import {
  type ComposeWant,
  compose,
  definePlaybook,
  directory,
  encryptVault,
  file,
  loadInventory,
  type Playbook,
  type RunEvent,
  run,
  secret,
  type Task,
} from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { quote } from '../../../lib/util/sh.ts';
import { manual } from '../../support/manual.ts';
import { saidIn } from '../../undo/world.ts';
import { command, type Ended, LAB, lab, on, tsPlay } from '../support/lab.ts';

const HOST = 'hadoop001';
const HERE = join(packageRoot, 'spec/hosts/compose');
const SECRETS = { db_password: "it's-a-$ecret-41", registry_password: 'registry-secret-42' };
const LOGIN = { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' };

const serve = (text: string) => `echo ${text} >/www/index.html; exec httpd -f -p 80 -h /www`;
const registry = (code: string) =>
  on(
    HOST,
    `PASSWORD=${SECRETS.registry_password}\n${readFileSync(join(HERE, 'registry.sh'), 'utf8')}\n${code}`,
  );
const push = (tag: string, code: string) => `push ${tag} ${quote(code)}`;
const page = (port = 8080) => on(HOST, `curl --silent --fail --retry 3 --retry-all-errors 127.0.0.1:${port}`);
const ids = () => on(HOST, "docker ps --format '{{.Names}} {{.ID}}' | sort");

describe('Docker Compose on a new host', function () {
  this.timeout('10m');

  const cwd = mkdtempSync(join(tmpdir(), 'ts-play-compose-'));
  before(async () => {
    await lab('down');
    const up = ['lab', 'up', '--name', LAB, '--hosts', '1', '--image', 'trixie'];
    const { code, stderr } = await tsPlay([...up, '--profile', join(HERE, 'profile.yml')]);
    assert.equal(code, 0, stderr);
    const bad = 'echo "cannot parse the new settings"; exec sleep 900';
    await registry(
      ['add_login', push('1', serve('one')), push('2', serve('two')), push('bad', bad)].join('\n'),
    );
  });
  after(async () => {
    rmSync(cwd, { recursive: true });
    await lab('down');
  });

  describe('the program in the manual', () => {
    before(async () => {
      const [, program = ''] = /^```ts\n([\s\S]*?)^```/m.exec(manual('guide/compose.md')) ?? [];
      const vars = Object.entries(LOGIN).map(([name, value]) => `${name}: ${value}`);
      for (const [name, value] of Object.entries(SECRETS)) {
        const sealed = await encryptVault(value, { passwords: ['open sesame'] });
        vars.push(`${name}: !vault ${JSON.stringify(sealed)}`);
      }
      mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
      symlinkSync(packageRoot, join(cwd, 'node_modules/ts-play'));
      symlinkSync(join(packageRoot, 'lib/bin.mjs'), join(cwd, 'node_modules/.bin/ts-play'));
      writeFileSync(join(cwd, 'deploy.mjs'), program);
      writeFileSync(join(cwd, 'vault-password'), 'open sesame', { mode: 0o600 });
      writeFileSync(join(cwd, 'inventory.yml'), `all:\n  hosts:\n    ${HOST}: { ${vars.join(', ')} }\n`);
    });

    function outputOf({ code, stdout, stderr }: Ended, expected: number): string {
      const output = stdout + stderr;
      assert.equal(code, expected, output);
      for (const value of Object.values(SECRETS)) assert.ok(!output.includes(value), output);
      return output;
    }
    const deploy = async (args: readonly string[], code = 0) =>
      outputOf(await command([process.execPath, 'deploy.mjs', ...args], { cwd, env: { LAB } }), code);
    async function rollBack(): Promise<void> {
      const [, words = ''] = /^ts-play (undo .*)$/m.exec(manual('guide/compose.md')) ?? [];
      outputOf(await tsPlay([...words.split(' '), '--yes'], { cwd }), 0);
    }

    it('boots the host, installs Docker, and deploys two services with a secret', async () => {
      await lab('kill', HOST);
      assert.match(await deploy(['1']), /service web → created.*service worker → created/s);
      assert.equal(await page(), 'one');
      const printed = await on(
        HOST,
        `docker exec shop-worker-1 sh -c 'echo "$DB_PASSWORD"; echo kept >/data/file'`,
      );
      assert.equal(printed, SECRETS.db_password);
    });

    it('changes nothing in a second run', async () => {
      const before = await ids();
      assert.doesNotMatch(await deploy(['1']), /service (?:web|worker)/);
      assert.equal(await ids(), before);
    });

    it('starts a container that was stopped by hand', async () => {
      const before = await ids();
      await on(HOST, 'docker stop shop-web-1');
      assert.match(await deploy(['1']), /service web → started: it has exited with code 137/);
      assert.equal(await ids(), before);
    });

    it('names in a dry run what the second release would recreate', async () => {
      const before = await ids();
      const output = await deploy(['2', '--check']);
      assert.match(output, /service web → recreated: it has a new image, image of web \S+:1 → \S+:2/);
      assert.doesNotMatch(output, /service worker/);
      assert.equal(await ids(), before);
      assert.equal(await on(HOST, 'cat /srv/shop/.env'), 'RELEASE=1');
    });

    it('deploys the second release, with no password in an argument or in a leftover file', async () => {
      const wrapper = '#!/bin/sh\necho "$@" >>/root/arguments\nexec /usr/bin/docker "$@"';
      await on(HOST, `printf %s ${quote(wrapper)} >/usr/local/bin/docker; chmod +x /usr/local/bin/docker`);
      await deploy(['2']);
      const words = await on(HOST, 'rm /usr/local/bin/docker; cat /root/arguments');
      assert.equal(await page(), 'two');
      assert.match(words, /^login /m);
      for (const value of Object.values(SECRETS)) assert.ok(!words.includes(value));
      const leftovers = 'find /dev/shm /root -name config.json -o -name "ts-play-compose-*"';
      assert.equal(await on(HOST, leftovers), '');
    });

    it('leaves the containers alone if the pull fails', async () => {
      const before = await ids();
      assert.match(
        await deploy(['404'], 2),
        /the pull of localhost:5000\/shop:404 failed, so no container was changed/,
      );
      await rollBack();
      assert.equal(await ids(), before);
    });

    it('fails for a bad release with its log, and rolls it back', async () => {
      assert.match(await deploy(['bad'], 2), /service web is unhealthy.*cannot parse the new settings/s);
      await rollBack();
      assert.equal(await page(), 'two');
      assert.equal(
        await on(HOST, 'cat /srv/shop/.env; docker exec shop-worker-1 cat /data/file'),
        'RELEASE=2\nkept',
      );
      assert.doesNotMatch(await deploy(['2']), /service (?:web|worker)/);
    });
  });

  describe('the task', () => {
    const path = '/srv/my app';
    const image = 'localhost:5000/shop:1';
    const logins = [
      { registry: 'localhost:5000', user: 'deploy', password: secret(SECRETS.registry_password) },
    ];
    const project = (services: object, want: Partial<ComposeWant> = {}): readonly Task[] => [
      directory({ path }),
      file({ path: `${path}/compose.yaml`, content: JSON.stringify({ services, volumes: { data: {} } }) }),
      compose({ path, logins, ...want }),
    ];
    async function perform(playbook: Playbook, check = false) {
      const events: RunEvent[] = [];
      const inventory = await loadInventory({ all: { hosts: { [HOST]: LOGIN } } });
      const { exitCode } = await run(playbook, {
        inventory,
        check,
        undo: true,
        onEvent: (event) => events.push(event),
      });
      const changes = events
        .flatMap((event) =>
          event.type === 'task' && event.task.startsWith('compose') ? (event.changes ?? []) : [],
        )
        .map(({ what, to }) => `${what} ${to}`);
      return { exitCode, changes, said: saidIn(events) };
    }
    const play = (tasks: readonly Task[], check = false) =>
      perform(definePlaybook({ plays: [{ name: 'app', hosts: 'all', tasks }] }), check);
    const undo = () => perform(undoPlaybook('all', {}));
    async function changesOf(tasks: readonly Task[], check = false): Promise<readonly string[]> {
      const { exitCode, changes, said } = await play(tasks, check);
      assert.equal(exitCode, 0, said);
      return changes;
    }
    async function rollBack(): Promise<void> {
      const { exitCode, said } = await undo();
      assert.equal(exitCode, 0, said);
    }
    const names = () => on(HOST, "docker ps --all --filter name=myapp --format '{{.Names}}' | sort | xargs");
    afterEach(() => on(HOST, `cd /; docker compose -p myapp down --volumes; rm -rf ${quote(path)}`));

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
      assert.deepEqual(await changesOf(tasks), ['images updated']);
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
      assert.equal(
        await on(HOST, 'docker exec myapp-app-1 cat /Dockerfile | tail -n 1'),
        'COPY Dockerfile /',
      );
      await rollBack();
      assert.equal(await names(), '');
    });

    it('fails for a service that keeps restarting, and for a failed dependency', async () => {
      const crash = { image, command: ['sh', '-c', 'echo no database; exit 3'] };
      const loop = await play(project({ app: { ...crash, restart: 'always' } }, { within: 4 }));
      assert.match(loop.said, /^service app keeps restarting after 4 s\n.*no database/s);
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

    it('says why it cannot roll back a variable of the option env', async () => {
      const [folder, definition] = project({ app: { image, environment: ['COLOR'] } });
      for (const COLOR of ['red', 'blue'])
        await changesOf(
          [folder, definition, compose({ path }, { env: { COLOR } })].flatMap((task) => task ?? []),
        );
      const before = await ids();
      const { exitCode, said } = await undo();
      assert.equal(exitCode, 2);
      assert.match(
        said,
        /containers of myapp stay as they are, because the files do not give the previous configuration/,
      );
      assert.equal(await ids(), before);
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
  });
});
