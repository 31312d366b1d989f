import assert from 'node:assert/strict';
import { app, eachShop, needs } from './shop.ts';

describe('the way back of a rolling release @full', function () {
  this.timeout('3m');
  const { deploy, state, docker } = eachShop();
  const at = (trigger: RegExp, change: object) => {
    docker().onCommand = (command) => {
      if (trigger.test(command)) Object.assign(docker().find('shop-app-2'), change);
    };
  };

  it('starts the old containers if a new one restarts while a later service is updated @ci', async () => {
    await deploy({ app: app('1'), worker: { image: '1' } });
    at(/--detach .* worker$/, { restarts: 1 });
    const { changes, said } = await deploy({ app: app('2'), worker: { image: '2' } });
    assert.match(
      said,
      /^service app keeps restarting; the old containers of app run again, but only undo reverts the change to worker/,
    );
    assert.deepEqual(changes.slice(7, 11), ['hide app-1', 'start app-1', 'show app-1', 'stop app-2']);
    assert.deepEqual(state(), ['app-1 1 running', 'worker-1 2 running']);
  });

  it('creates a drained container again', async () => {
    await deploy({ app: app('1') });
    const { id } = docker().find('shop-app-1');
    at(/^stop shop-app-1/, { health: 'unhealthy' });
    assert.match(
      (await deploy({ app: app('2') }, { preStop: { app: ':' } })).said,
      /unhealthy; .* run again/,
    );
    assert.deepEqual([state(), docker().find('shop-app-1').id === id], [['app-1 1 running'], false]);
  });

  it('stops an unhealthy container as soon as the old one serves, without a drain', async () => {
    await deploy({ app: app('1') });
    at(/^stop shop-app-1/, { health: 'unhealthy' });
    const { changes } = await deploy({ app: app('2') }, { preStop: { app: ':' } });
    assert.match(changes.join(), /show app-1,stop app-2/);
  });

  it('waits for the outcome of a health check that has begun to fail', async () => {
    await deploy({ app: app('1') });
    let checks = 0;
    docker().onCommand = (command) => {
      if (command.includes('FailingStreak'))
        Object.assign(
          docker().find('shop-app-2'),
          ++checks < 3 ? { streak: checks } : { health: 'unhealthy' },
        );
    };
    assert.match((await deploy({ app: app('2') })).said, /unhealthy; .* run again/);
  });

  it('takes a dependency back if the next wave fails', async () => {
    const want = { rolling: ['app', 'api'] };
    await deploy({ api: app('1'), app: app('1', needs('api')) }, want);
    await deploy({ api: app('2'), app: app('bad', needs('api')) }, want);
    assert.deepEqual(state(), ['api-1 1 running', 'app-1 1 running']);
  });

  it('does not wait for an old container that was unhealthy before', async () => {
    await deploy({ app: app('bad') });
    at(/^stop shop-app-1/, { restarts: 1 });
    assert.match((await deploy({ app: app('2') })).said, /keeps restarting; .* run again/);
  });

  it('starts no service beside a job that still writes to its volume', async () => {
    const release = (image: string, command: readonly string[]) => ({
      upgrade: { image, command, volumes: [{ source: 'data', target: '/data' }] },
      db: { image, volumes: [{ source: 'data', target: '/data' }] },
      app: app(image),
    });
    await deploy(release('1', ['exit', '0']), { jobs: ['upgrade'] });
    const { said } = await deploy(release('2', ['sleep']), { jobs: ['upgrade'], within: 1 });
    assert.match(said, /upgrade has not finished.* only undo reverts the change to db/);
    assert.deepEqual(state(), ['app-1 1 running', 'db-1 1 exited', 'upgrade-1 2 running']);
  });

  it('is not taken if only a later service fails', async () => {
    await deploy({ app: app('1'), worker: { image: '1' } });
    assert.match(
      (await deploy({ app: app('2'), worker: { image: 'bad' } })).said,
      /^service worker is unhealthy\n/,
    );
    assert.deepEqual(state(), ['app-2 2 running', 'worker-1 bad running']);
  });
});
