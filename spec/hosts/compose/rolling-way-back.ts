// What the containers read and answer after a failed release.
import assert from 'node:assert/strict';
import { changesOf, inProject, names, page, path, play, put, rollBack } from './host.ts';
import { afterSwitch } from './rolling-order.ts';
import { type Declare, healthcheck, shop, withoutFailure } from './shop.ts';

const image = 'shop-nginx:1';

export function wayBackTests(it: Declare): void {
  it('names the changed files that the old containers read, and gives them the restored files in undo', async () => {
    const release = (tag: string, frontTag: string) => {
      const volumes = ['./plain:/plain'];
      const tasks = shop(tag, {
        app: { configs: ['rules'], secrets: ['key'], volumes, depends_on: [`db${tag}`] },
        more: {
          [`db${tag}`]: { image },
          front: { image: `shop-nginx:${frontTag}`, healthcheck, depends_on: ['app'] },
          worker: { image, volumes },
          reader: { image, volumes },
        },
        want: { rolling: ['front', 'app'], jobs: ['migrate'] },
      });
      const sources = { configs: { rules: { file: './rules' } }, secrets: { key: { file: './key' } } };
      const files = ['rules', 'key', 'plain'].map((name) => put(name, tag));
      return tasks.toSpliced(1, 0, put('compose.override.yaml', sources), ...files);
    };
    const read = () =>
      inProject(`docker exec myapp-app-1 busybox cat /rules /run/secrets/key /plain
for name in worker reader; do printf ' '; docker exec myapp-$name-1 busybox cat /plain; done`);
    const started = () => inProject("docker inspect -f '{{.State.StartedAt}}' myapp-reader-1 myapp-front-1");
    await changesOf(release('1', '1'));
    const before = [await names(), await started()];
    const { said } = await play(release('2', 'crash'));
    const files = `${path}/key, ${path}/plain, ${path}/rules`;
    assert.match(said, /run again, but only undo reverts the change to db1 db2;/);
    assert.ok(said.includes(`the old containers of app read the changed files ${files}`), said);
    await inProject('docker restart myapp-worker-1');
    assert.equal(await read(), '222 2 1');
    await withoutFailure('undo of mounted files', rollBack);
    assert.deepEqual([await read(), await names(), await started()], ['111 1 1', ...before]);
    assert.deepEqual(await changesOf(release('1', '1'), true), []);
  });

  it('stops an unhealthy new container before the overlap, and drains only the healthy one', async () => {
    const shape = { app: { deploy: { replicas: 2 } }, want: { preStop: { app: 'sleep 1' } } };
    await changesOf(shop('1', shape));
    const [{ said, events }] = await Promise.all([
      play(shop('2', shape)),
      afterSwitch('busybox rm /tmp/ready', 'app', 3),
    ]);
    assert.match(said, /app is unhealthy; the old containers of app run again/);
    const drained = JSON.stringify(events).match(/pre_stop hooks of:(?: myapp-app-\d)+/g);
    assert.deepEqual([drained?.at(-1), await page(8081)], ['pre_stop hooks of: myapp-app-4', '1']);
  });
}
