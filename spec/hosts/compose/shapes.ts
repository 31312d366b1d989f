// Compares the task with a plain `docker compose up`.
import assert from 'node:assert/strict';
import { compose, directory } from '../../../lib/index.ts';
import { changesOf, ids, image, inProject, logins, path, project, put, rollBack } from './host.ts';

interface Shape {
  readonly app?: object;
  readonly others?: object;
  readonly top?: object;
  /** The name of the Compose file, for `COMPOSE_FILE`. */
  readonly name?: string;
}

const SHAPES: Readonly<Record<string, Shape>> = {
  'a build with an image name': {
    app: { image: 'localhost:5000/own', build: '.' },
  },
  'settings that Compose cannot read from its own output': {
    app: {
      depends_on: { db: { condition: 'service_started', required: false } },
      ulimits: { core: 0 },
      memswap_limit: -1,
      labels: { rule: 'a && <$$b>' },
    },
    others: { db: { image, profiles: ['local'] } },
  },
  'a shared network and shared volumes': {
    app: { network_mode: 'service:vpn', volumes_from: ['vpn'], command: 'sleep 900' },
    others: { vpn: { image, volumes: ['data:/data'] } },
    top: { volumes: { data: {} } },
  },
  'replicas with a dependency, in COMPOSE_FILE': {
    app: { depends_on: ['db'], deploy: { replicas: 2 } },
    others: { db: { image } },
    name: 'stack.yml',
  },
  'two networks and a fixed address': {
    app: {
      container_name: 'myapp-fixed',
      read_only: true,
      tmpfs: ['/www'],
      networks: { a: { aliases: ['shop'] }, b: { ipv4_address: '10.78.0.9' } },
    },
    others: { agent: { image, network_mode: 'host', command: 'sleep 900' } },
    top: { networks: { a: {}, b: { internal: true, ipam: { config: [{ subnet: '10.78.0.0/24' }] } } } },
  },
};

const FORMAT = `{{.Name}} {{.State.Status}} {{.Image}} {{.Config.Cmd}} {{json .HostConfig.Ulimits}} {{.HostConfig.Tmpfs}} {{len .Mounts}}
{{range .Config.Env}}{{println $.Name .}}{{end}}{{range $k, $v := .NetworkSettings.Networks}}{{println $.Name $k $v.Aliases (json $v.IPAMConfig)}}{{end}}`;
const settings = () =>
  inProject(`docker inspect --format '${FORMAT}' $(docker ps -aq --filter name=myapp) | sort`);

export function shapeTests(): void {
  for (const [title, { app, others, top, name = 'compose.yaml' }] of Object.entries(SHAPES))
    it(`agrees with up on ${title}`, async () => {
      const tasks = (color: string) => [
        directory({ path }),
        put('.env', name === 'compose.yaml' ? '' : `COMPOSE_FILE=${name}`),
        put('Dockerfile', `FROM ${image}\nENV A=1`),
        put('app.env', `COLOR=${color}`),
        put(name, { services: { app: { image, env_file: 'app.env', ...app }, ...others }, ...top }),
        compose({ path, logins, build: 'missing' }),
      ];
      await changesOf(tasks('red'));
      await changesOf(tasks('blue'));
      const [deployed, containers] = [await settings(), await ids()];
      await inProject('docker compose up -d');
      assert.equal(await ids(), containers);
      await inProject('docker compose down; docker compose up -d; rm -r /var/lib/ts-play/compose.1');
      assert.deepEqual([await settings(), await changesOf(tasks('blue'))], [deployed, []]);
      await changesOf([compose({ path, state: 'absent' })]);
      await rollBack();
      assert.deepEqual([await settings(), await changesOf(tasks('blue'))], [deployed, []]);
    });

  it('restarts a service with the stopped service whose network it uses', async () => {
    const tasks = project({
      vpn: { image, command: 'sleep 900' },
      app: { image, network_mode: 'service:vpn' },
    });
    await changesOf(tasks);
    await inProject('docker stop myapp-vpn-1');
    await changesOf(tasks);
    assert.equal(await inProject('docker exec myapp-vpn-1 wget -qO- 127.0.0.1'), 'one');
  });
}
