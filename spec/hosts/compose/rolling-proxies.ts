// Releases behind the four proxies at once, with the settings of the manual. The proxies are the host's programs.
import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { changesOf, inProject, page, play, put, rollBack } from './host.ts';
import { IS_NEWEST } from './setup.ts';
import { type Declare, healthcheck, recipe, shop, underLoad, withoutFailure } from './shop.ts';

const PORTS = { nginx: 8081, Traefik: 8082, Caddy: 8083, HAProxy: 8084 };
const TRAEFIK = { Traefik: PORTS.Traefik };

const guide: { traefik: { command: string[] }; app: { labels: Record<string, string> } } = parse(
  recipe('yaml'),
).services;

const program = (port: number, command: readonly string[], volume: string) => ({
  image: 'shop-nginx:1',
  command,
  stop_signal: 'SIGKILL',
  ports: [`${port}:80`],
  volumes: ['/usr:/usr:ro', volume],
});
const traefik = program(
  PORTS.Traefik,
  ['traefik', '--global.checknewversion=false', ...guide.traefik.command],
  '/var/run/docker.sock:/var/run/docker.sock:ro',
);
const caddy = program(PORTS.Caddy, ['caddy', 'run', '--config', '/Caddyfile'], './Caddyfile:/Caddyfile:ro');
const haproxy = program(
  PORTS.HAProxy,
  ['haproxy', '-n', '500', '-f', '/haproxy.cfg'],
  './haproxy.cfg:/haproxy.cfg:ro',
);

const DRAIN = 'touch /tmp/drain; sleep 10';

/** The drain is a hook of the Compose file if Compose knows hooks, and otherwise an option of the task. */
const drained = (tag: string, app: object, more: object) =>
  shop(tag, {
    app: {
      healthcheck: {
        ...healthcheck,
        test: `test ! -e /tmp/drain && ${healthcheck.test}`,
        interval: '2s',
        retries: 2,
        start_period: '30s',
      },
      ...(IS_NEWEST && { pre_stop: [{ command: ['sh', '-c', DRAIN] }] }),
      ...app,
    },
    more,
    want: IS_NEWEST ? {} : { preStop: { app: DRAIN } },
  });
const behindAll = (tag: string, app: object = {}) =>
  drained(tag, { ...guide.app, ...app }, { traefik, caddy, haproxy }).toSpliced(
    1,
    0,
    put('Caddyfile', recipe('caddyfile')),
    put('haproxy.cfg', recipe('haproxy')),
  );
const behindTraefik = (tag: string, labels: object) => drained(tag, { labels }, { traefik });

const labelsWith = (change: (key: string) => string | undefined) =>
  Object.fromEntries(
    Object.entries(guide.app.labels).flatMap(([key, value]) => (change(key) ? [[change(key), value]] : [])),
  );

async function awaitProxies(ports: Readonly<Record<string, number>>): Promise<void> {
  for (const port of Object.values(ports))
    await inProject(`curl -sf --retry 20 --retry-delay 1 --retry-all-errors 127.0.0.1:${port}`);
}

export function proxyTests(it: Declare): void {
  it('fails no request behind four proxies with four replicas', async () => {
    const replicas = { deploy: { replicas: 4 } };
    await changesOf(behindAll('1', replicas));
    await awaitProxies(PORTS);
    await withoutFailure('four replicas', () => changesOf(behindAll('2', replicas)), PORTS);
    await withoutFailure('undo of four replicas', rollBack, PORTS);
  });

  it('loses no POST behind Caddy if the first addresses do not answer', async () => {
    await changesOf([...shop('1'), put('Caddyfile', recipe('caddyfile'))]);
    const post = (edit: string) =>
      inProject(`live=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' myapp-app-1)
sed '${edit}' Caddyfile >edited
id=$(docker run -d --network myapp_default -p 8083:80 -v /usr:/usr:ro -v "$PWD/edited:/Caddyfile:ro" \\
  --add-host "app:\${live%.*}.250" --add-host "app:\${live%.*}.251" --add-host "app:$live" shop-nginx:1 caddy run --config /Caddyfile)
curl -s -o /dev/null --retry 20 --retry-delay 1 --retry-all-errors -X OPTIONS --request-target '*' 127.0.0.1:8083 || :
curl -s -o /dev/null -w '%{http_code}' -d order=1 127.0.0.1:8083 || :
docker rm -f "$id" >/dev/null`);
    assert.deepEqual([await post(''), await post('s/dial_timeout .*/dial_timeout 1s/')], ['200', '502']);
  });

  it('fails no request behind four proxies in a good release, and in its undo', async () => {
    assert.equal((await play(behindAll('1'))).said, '');
    await awaitProxies(PORTS);
    await withoutFailure('good release', () => changesOf(behindAll('2')), PORTS);
    for (const port of Object.values(PORTS)) assert.equal(await page(port), '2');
    await withoutFailure('undo', rollBack, PORTS);
    for (const port of Object.values(PORTS)) assert.equal(await page(port), '1');
  });

  it('fails no request behind four proxies for a crashing image, and for a changed variable', async () => {
    await changesOf(behindAll('1'));
    await awaitProxies(PORTS);
    const crash = async () => assert.equal((await play(behindAll('crash'))).impact, 'none');
    await withoutFailure('crashing image', crash, PORTS);
    await withoutFailure(
      'changed variable',
      () => changesOf(behindAll('1', { environment: { A: '1' } })),
      PORTS,
    );
    assert.equal(await inProject('docker compose exec -T app sh -c "echo \\$A"'), '1');
  });

  it('fails no request behind Traefik without a retry if it drains', async () => {
    const labels = labelsWith((key) => (key.includes('middlewares') ? undefined : key));
    assert.equal((await play(behindTraefik('1', labels))).said, '');
    await awaitProxies(TRAEFIK);
    const release = async () => assert.equal((await play(behindTraefik('2', labels))).said, '');
    await withoutFailure('a drain without a retry', release, TRAEFIK);
  });

  it('warns about a changed router, which Traefik drops, and fails no request for a renamed one', async () => {
    const rule = (path: string) => `PathPrefix(\`/\`) || Path(\`${path}\`)`;
    await changesOf(behindTraefik('1', guide.app.labels));
    await awaitProxies(TRAEFIK);
    const changed = behindTraefik('1', { ...guide.app.labels, 'traefik.http.routers.shop.rule': rule('/a') });
    const [count] = await underLoad(
      async () => assert.match((await play(changed)).said, /^Traefik drops http.routers.shop /),
      [PORTS.Traefik],
    );
    assert.match(String(count?.failures), /404/);
    const renamed = behindTraefik('1', {
      ...labelsWith((key) => key.replace('routers.shop', 'routers.shop2')),
      'traefik.http.routers.shop2.rule': rule('/b'),
    });
    await withoutFailure('renamed router', async () => assert.equal((await play(renamed)).said, ''), TRAEFIK);
  });
}
