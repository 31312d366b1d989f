// The order of a rolling release, and its way back.
import assert from 'node:assert/strict';
import { leftOut } from '../../support/left-out.ts';
import { changesOf, inProject, names, page, play, project, rollBack } from './host.ts';
import { IS_NEWEST } from './setup.ts';
import { type Declare, healthcheck, rejected, shop, withoutFailure } from './shop.ts';

const image = 'shop-nginx:1';
const healthy = { condition: 'service_healthy' };

/** Writes its host name to the volume five times a second. */
const database = {
  image,
  init: true,
  stop_signal: 'SIGKILL',
  volumes: ['data:/data'],
  command: ['sh', '-c', 'while :; do busybox hostname >>/data/log; sleep .2; done'],
};
const writers = () => inProject('uniq /var/lib/docker/volumes/myapp_data/_data/log | wc -l');

/** Runs the code in the new container as soon as the old one has stopped. */
export const afterSwitch = (code: string, service = 'app', number = 2) =>
  inProject(`for _ in $(seq 400); do
  [ "$(docker inspect -f '{{.State.Status}}' myapp-${service}-1)" != exited ] || break; sleep .3
done; docker exec myapp-${service}-${number} sh -c '${code}' || :`);

export function orderTests(it: Declare): void {
  it('never runs a renamed database twice, also in undo', async () => {
    const release = (name: string) =>
      project(
        { [name]: database, app: { image, healthcheck, environment: { name }, depends_on: [name] } },
        { rolling: ['app'] },
      );
    await changesOf(release('db'));
    await changesOf(release('postgres'));
    assert.deepEqual([await writers(), await names()], ['2', 'myapp-app-2 myapp-postgres-1']);
    await rollBack();
    assert.deepEqual([await writers(), await names()], ['3', 'myapp-app-1 myapp-db-1']);
  });

  it('stops a changed database before a job writes to its volume, and starts it again if the job fails', async () => {
    const release = (tag: string, code: number) => {
      const command = ['sh', '-c', `for _ in 1 2 3; do echo job >>/data/log; sleep .5; done; exit ${code}`];
      const depends_on = { upgrade: { condition: 'service_completed_successfully' } };
      const services = {
        upgrade: { ...database, command },
        db: { ...database, environment: { tag }, depends_on },
      };
      return project({ ...services, app: { image: `shop-nginx:${tag}`, healthcheck } }, { rolling: ['app'] });
    };
    await changesOf(release('1', 0));
    assert.match(
      (await play(release('2', 3))).said,
      /upgrade has exited with code 3; the old containers of app keep running\n/,
    );
    assert.equal(await writers(), '4');
    await changesOf(release('2', 0));
    assert.equal(await writers(), '6');
  });

  it('switches a dependency first, and takes it back if the dependent service crashes', async () => {
    const release = (tag: string, appTag = tag) => {
      const probe = `for _ in 1 2 3 4 5 6; do [ "$$(wget -qO- api:8000)" = ${tag} ] || exit 1; done`;
      const own = { image: `shop-nginx:${tag}`, healthcheck };
      const depends_on = { seed: { condition: 'service_completed_successfully' } };
      const services = {
        api: own,
        seed: { image, command: ['sh', '-c', probe], depends_on: { api: healthy } },
        app: {
          image: `shop-nginx:${appTag}`,
          healthcheck,
          command: ['sh', '-c', `${probe}; exec sh /start`],
          depends_on,
        },
      };
      return project(services, { rolling: ['app', 'api'] });
    };
    const running = () =>
      inProject("docker compose ps --all --format '{{.Service}} {{.Image}}' api app | sort | xargs");
    await changesOf(release('1'));
    assert.match(
      (await play(release('2', 'crash'))).said,
      /app has exited with code 1; the old containers of app api run again|of api app run again/,
    );
    assert.equal(await running(), 'api shop-nginx:1 app shop-nginx:1');
    await changesOf(release('2'));
    assert.equal(await running(), 'api shop-nginx:2 app shop-nginx:2');
    await rollBack();
    assert.equal(await running(), 'api shop-nginx:1 app shop-nginx:1');
  });

  const drained = {
    app: { healthcheck: { ...healthcheck, test: `test ! -e /tmp/drain && ${healthcheck.test}` } },
    want: { preStop: { app: 'touch /tmp/drain' } },
  };
  for (const [title, code, error, shape] of [
    ['restarts', 'busybox kill 1', /app keeps restarting/, {}],
    ['becomes unhealthy, although it has drained them', 'busybox rm /tmp/ready', /app is unhealthy/, drained],
  ] as const)
    it(`starts the old containers again if a new one ${title}`, async () => {
      await changesOf(shop('1', shape));
      const [{ exitCode, said }] = await Promise.all([play(shop('2', shape)), afterSwitch(code)]);
      assert.deepEqual([exitCode, error.test(said), /of app run again/.test(said)], [2, true, true], said);
      assert.deepEqual(
        [await page(8081), await names()],
        ['1', 'myapp-app-1 myapp-migrate-1 myapp-proxy-1 myapp-worker-1'],
      );
      await withoutFailure('undo after the way back', rollBack);
      assert.deepEqual([await page(8081), await changesOf(shop('1', shape))], ['1', []]);
    });

  it('keeps the new containers if only a later service fails', async () => {
    const failing = shop('2', { more: { worker: { image: 'shop-nginx:crash', depends_on: ['app'] } } });
    await changesOf(shop('1'));
    await withoutFailure('failed worker', async () => {
      assert.match((await play(failing)).said, /^service worker has exited with code 1\n/);
      assert.deepEqual(
        [await page(8081), await names()],
        ['2', 'myapp-app-2 myapp-migrate-1 myapp-proxy-1 myapp-worker-1'],
      );
      await rollBack();
    });
    assert.deepEqual([await page(8081), await changesOf(shop('1'))], ['1', []]);
  });

  if (IS_NEWEST)
    it('rejects a pre_start hook, and keeps the old containers if a post_start hook fails', async () => {
      await changesOf(shop('1'));
      await rejected(
        shop('2', { app: { pre_start: [{ command: ['sh', '-c', ':'] }] } }),
        /skips its pre_start hook/,
      );
      await rejected(
        shop('2', { app: { post_start: [{ command: ['sh', '-c', 'exit 4'] }] } }),
        /cannot start the new.*status 4/s,
      );
    });
  else leftOut('the hooks pre_start and post_start', "Debian's Compose is too old");
}
