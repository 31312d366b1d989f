// Compares the containers of a rolling release and of its undo with those of a plain `up`, for generated Compose files.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { compose, directory } from '../../../lib/index.ts';
import { changesOf, inProject, path, put, rollBack } from './host.ts';
import { IS_NEWEST } from './setup.ts';
import { type Declare, healthcheck } from './shop.ts';

/** Each feature is a Compose file of its own, which Compose merges with the others. */
function featuresOf(tag: string): Readonly<Record<string, object>> {
  const app = (settings: object, top: object = {}) => ({ services: { app: settings }, ...top });
  const image = `shop-nginx:${tag}`;
  const hook = {
    command: ['sh', '-c', 'echo "$$TEXT $$PWD $$(busybox id -u)" >hooked'],
    environment: { TEXT: `"${tag}": <$$5> & \\ é` },
    working_dir: '/tmp',
    user: '0',
  };
  return {
    inline: app(
      { configs: [{ source: 'inline', target: '/conf/deep/inline', mode: 0o440, uid: '7', gid: '8' }] },
      { configs: { inline: { content: `rules ${tag}` } } },
    ),
    variable: app({ secrets: ['token'] }, { secrets: { token: { environment: 'TOKEN' } } }),
    file: app({ secrets: ['key'] }, { secrets: { key: { file: './key' } } }),
    networks: app({ networks: { default: {}, back: { aliases: ['shop'] } } }, { networks: { back: {} } }),
    replicas: app({ deploy: { replicas: 1 + Number(tag) } }),
    settings: app({ labels: { release: tag }, tmpfs: ['/cache'], init: true, extra_hosts: ['a:192.0.2.9'] }),
    volume: app({ volumes: ['data:/data'] }, { volumes: { data: {} } }),
    job: {
      services: {
        app: { depends_on: { migrate: { condition: 'service_completed_successfully' } } },
        migrate: { image, command: ['sh', '-c', ':'] },
      },
    },
    worker: { services: { worker: { image, depends_on: ['app'], profiles: ['work'] } } },
    ...(IS_NEWEST && { hooks: app({ post_start: [hook, { command: ['touch', '/tmp/hooked-again'] }] }) }),
  };
}

/** Without the values that differ between any two containers, and without the empty ones. */
function comparable(key: string, value: unknown): unknown {
  const isOwn = /^(?:Hostname|ts-play\..*|com\.docker\.compose\.(?:container-number|replace))$/.test(key);
  if (isOwn || value === null || value === '') return undefined;
  if (!Array.isArray(value)) return value;
  // Compose lists the mounts in a random order.
  if (key === 'Mounts' && value.length > 0) return value.toSorted((a, b) => a.Target.localeCompare(b.Target));
  const items = value.filter((item) => !/^myapp-\w+-\d+$/.test(String(item)));
  return items.length === 0
    ? undefined
    : items.every((item) => typeof item === 'string')
      ? items.sort()
      : items;
}

const FORMAT = `{"image":{{json .Image}},"status":{{json .State.Status}},"config":{{json .Config}},"host":{{json .HostConfig}},"aliases":[{{range $k, $v := .NetworkSettings.Networks}}{"{{$k}}":{{json $v.Aliases}} },{{end}}0]}`;
const FILES = `for file in $(busybox find /conf /run/secrets /tmp/hooked* -type f 2>/dev/null | busybox sort); do
  busybox stat -c "%n %a %u:%g" $file; busybox cat $file; echo; done`;

async function snapshot() {
  const all = await inProject("docker ps --all --filter name=myapp --format '{{.Names}}' | sort");
  const own = all.split('\n').filter((name) => name.includes('-app-'));
  const inspected = await inProject(`docker inspect --format '${FORMAT}' ${own.join(' ')}`);
  return {
    // `undo` creates the container of a finished job without running it again.
    services: await inProject(
      "docker compose --profile work ps --all --format '{{.Service}} {{.Image}} {{.State}}' | sed '/^migrate/s/created/exited/' | sort",
    ),
    containers: inspected.split('\n').map((row): unknown => JSON.parse(row, comparable)),
    files: await inProject(`for name in ${own.join(' ')}; do docker exec $name sh -c '${FILES}'; done`),
  };
}

export function generatedTests(it: Declare): void {
  for (const index of [0, 1, 2]) {
    const bytes = createHash('sha256')
      .update(`${process.env['SEED'] ?? 1} ${index}`)
      .digest();
    const chosen = Object.keys(featuresOf('1')).filter((_, at) => index === 0 || (bytes[at] ?? 0) % 2 === 0);
    const release = (tag: string) => [
      directory({ path }),
      put(
        '.env',
        `TOKEN=token-${tag}\nCOMPOSE_FILE=${['base', ...chosen].map((name) => `${name}.yml`).join(':')}`,
      ),
      put('key', 'key'),
      put('base.yml', { services: { app: { image: `shop-nginx:${tag}`, healthcheck } } }),
      ...chosen.map((name) => put(`${name}.yml`, featuresOf(tag)[name] ?? {})),
      compose({ path, profiles: ['work'], rolling: ['app'] }),
    ];
    const plainUp = async (tag: string) => {
      await changesOf(release(tag).slice(0, -1));
      await inProject('docker compose --profile work down; docker compose --profile work up -d; sleep 4');
      return snapshot();
    };
    it(`agrees with up, also after undo, on: ${chosen.join(', ')}`, async () => {
      const [second, first] = [await plainUp('2'), await plainUp('1')];
      if (index === 0) assert.match(second.files, /inline 440 7:8\nrules 2.*token-2/s);
      await changesOf(release('2'));
      assert.deepEqual([await snapshot(), await changesOf(release('2'), true)], [second, []]);
      await rollBack();
      assert.deepEqual([await snapshot(), await changesOf(release('1'), true)], [first, []]);
    });
  }
}
