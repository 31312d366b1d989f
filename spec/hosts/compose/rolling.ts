// Releases behind the nginx of the manual, while a client counts the failed requests.
import assert from 'node:assert/strict';
import { reportFigure } from '../support/figures.ts';
import { changesOf, inProject, names, page, play, put, rollBack } from './host.ts';
import { type Declare, healthcheck, recipe, rejected, shop, underLoad, withoutFailure } from './shop.ts';

const TWO = { app: { deploy: { replicas: 2 } } };
const FAILING = { job: 'echo no such column; exit 3' };

export async function crashAndRelease(): Promise<void> {
  await changesOf(shop('1'));
  await withoutFailure('crashing image', () =>
    rejected(shop('crash'), /service app (?:keeps|has exited).*cannot parse/s),
  );
  const predicted = await changesOf(shop('2'), true);
  assert.ok(predicted.includes('service app replaced beside the old containers: it has a new image'));
  await withoutFailure('good release', async () => assert.deepEqual(await changesOf(shop('2')), predicted));
  assert.deepEqual([await page(8081), await changesOf(shop('2'))], ['2', []]);
}

export function rollingTests(it: Declare): void {
  it('fails no request with two replicas, and in their undo', async () => {
    await changesOf(shop('1', TWO));
    await withoutFailure('two replicas', () => changesOf(shop('2', TWO)));
    assert.equal(await names(), 'myapp-app-3 myapp-app-4 myapp-migrate-1 myapp-proxy-1 myapp-worker-1');
    await withoutFailure('undo', rollBack);
    assert.deepEqual([await page(8081), await changesOf(shop('1', TWO))], ['1', []]);
  });

  it('fails no request when a replica is added, started again or removed, and in their undo', async () => {
    await changesOf(shop('1'));
    await withoutFailure('added replica', () => changesOf(shop('1', TWO)));
    await inProject('docker stop $(docker compose ps -q app | head -n 1); sleep 2');
    await withoutFailure('stopped replica', () => changesOf(shop('1', TWO)));
    await withoutFailure('removed replica', async () => {
      assert.doesNotMatch((await play(shop('1'))).said, /new address/);
      await rollBack();
    });
    assert.deepEqual(await changesOf(shop('1', TWO)), []);
  });

  it('fails no request when a service is renamed and keeps its alias, and in its undo', async () => {
    const web = { image: 'shop-nginx:2', healthcheck, networks: { default: { aliases: ['app'] } } };
    const renamed = {
      more: { app: undefined, web },
      proxy: { depends_on: [] },
      want: { rolling: ['web'] },
    };
    await changesOf(shop('1', { proxy: { depends_on: [] } }));
    await withoutFailure('renamed service', async () => {
      await changesOf(shop('1', { ...renamed, want: { ...renamed.want, jobs: ['migrate'] } }));
      assert.equal(await page(8081), '2');
      await rollBack();
    });
    assert.equal(await page(8081), '1');
    assert.match(await names(), /^myapp-app-\d myapp-migrate-1 myapp-proxy-1 myapp-worker-1$/);
  });

  it('gives the tag back to the old image after a bad build', async () => {
    const built = (tag: string) =>
      shop('1', { app: { image: 'shop-built', build: '.' }, want: { build: 'always' } }).toSpliced(
        1,
        0,
        put('Dockerfile', `FROM shop-nginx:${tag}\n`),
      );
    await changesOf(built('1'));
    await rejected(built('sick'), /app is unhealthy/);
    assert.equal(await inProject('docker run --rm shop-built busybox cat /www/index.html'), '1');
  });

  it('fails no request for a failed migration or health check', async () => {
    await changesOf(shop('1'));
    await withoutFailure('failed migration', () =>
      rejected(shop('2', FAILING), /migrate has exited with code 3.*no such column/s),
    );
    await withoutFailure('failed health check', async () => {
      const app = { depends_on: ['cache', 'migrate'] };
      const tasks = shop('sick', {
        app,
        more: { cache: { image: 'shop-nginx:1' } },
        want: { jobs: ['migrate'] },
      });
      await rejected(tasks, /app is unhealthy.*cannot reach/s);
      await rollBack();
    });
    assert.deepEqual([await page(8081), await changesOf(shop('1'))], ['1', []]);
  });

  for (const [moment, traffic] of [
    ['waiting: service app', /traffic goes to the old containers, but .*Traefik.*myapp-app-2/],
    ['get traffic', /traffic goes to both versions/],
    ['finish their requests', /traffic goes to myapp-app-2, and the old/],
  ] as const)
    for (const [next, release] of [
      ['run', '2'],
      ['undo', '1'],
    ] as const)
      it(`fails no request after Ctrl-C at "${moment}", and the next ${next} finishes`, async () => {
        await changesOf(shop('1'));
        await withoutFailure(`Ctrl-C at "${moment}" and ${next}`, async () => {
          const { exitCode, said } = await play(shop('2'), false, moment);
          assert.deepEqual([exitCode, traffic.test(said)], [130, true], said);
          await (next === 'undo' ? rollBack() : changesOf(shop('2')));
        });
        assert.deepEqual([await page(8081), await changesOf(shop(release))], [release, []]);
        assert.match(await names(), /^myapp-app-\d myapp-migrate-1 /);
      });

  it('gives no starting container the address of a removed one that the proxy has cached', async () => {
    const shape = { nginx: recipe('nginx').replace('valid=1s', 'valid=4s') };
    await changesOf(shop('1', shape));
    const [count] = await underLoad(async () => {
      assert.equal((await play(shop('2', shape), false, 'finish their requests')).exitCode, 130);
      await rollBack();
    });
    assert.deepEqual([count?.failures, await page(8081)], [[], '1']);
  });

  it('keeps a connection that the new container has opened at its start', async () => {
    const more = {
      db: {
        image: 'shop-nginx:1',
        command: 'busybox nc -ll -p 5432 -e sh -c "busybox cat >>/tmp/log"',
        init: true,
      },
    };
    const command = [
      'sh',
      '-c',
      '{ sleep 8; busybox cat /www/index.html; sleep 900; } | busybox nc db 5432 & exec sh /start',
    ];
    const shape = { more, app: { command, depends_on: ['db'] }, want: { jobs: ['migrate'] } };
    await changesOf(shop('1', shape));
    await changesOf(shop('2', shape));
    assert.match(await inProject('docker exec myapp-db-1 busybox cat /tmp/log'), /2$/);
  });

  it('restarts a proxy that keeps the old address, and fails', async () => {
    const nginx =
      'server { listen 80; location / { proxy_pass http://app:8000; proxy_connect_timeout 1s; } }';
    await changesOf(shop('1', { nginx }));
    await underLoad(async () => {
      const { said, impact } = await play(shop('2', { nginx }));
      assert.match(said, /myapp-proxy-1 kept connecting to the old containers of app/);
      assert.equal(impact, 'outage');
    });
    assert.equal(await page(8081), '2');
  });

  it('names a dependency that a bad release has changed', async () => {
    const shape = (value: string) => ({
      app: { depends_on: ['db'] },
      more: { db: { image: 'shop-nginx:1', environment: { value } } },
      want: { jobs: ['migrate'] },
    });
    await changesOf(shop('1', shape('a')));
    assert.match((await play(shop('crash', shape('b')))).said, /only undo reverts the change to db/);
  });

  it('rejects a service that cannot run twice before any change', async () => {
    await changesOf(shop('1'));
    for (const [shape, pattern] of [
      [{ app: { ports: ['8082:8000'] } }, /host port 8082/],
      [{ app: { container_name: 'app' } }, /container_name/],
      [{ app: { healthcheck: undefined } }, /no health check/],
      [
        { proxy: { depends_on: { app: { condition: 'service_started', restart: true } } } },
        /proxy would restart/,
      ],
      [{ want: { rolling: ['ap'] } }, /ap in rolling is none of the services/],
    ] as const)
      await rejected(shop('2', shape), pattern);
    const { exitCode, said } = await play(shop('2', { app: { ports: ['8082:8000'] } }), true);
    assert.deepEqual([exitCode, /host port 8082/.test(said)], [2, true]);
  });

  it('is compared with docker compose up', async () => {
    await changesOf(shop('1'));
    await changesOf(shop('2').slice(0, -1));
    const [{ sent = 0, failures = [] } = {}] = await underLoad(() =>
      inProject('docker compose up -d --wait app worker'),
    );
    reportFigure(`Failed requests, docker compose up: ${failures.length} of ${sent} behind nginx.`);
    assert.ok(failures.length > 0);
  });
}
