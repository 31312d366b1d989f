import assert from 'node:assert/strict';
import { compose } from '../../../lib/index.ts';
import {
  changesOf,
  ids,
  image,
  inProject,
  names,
  page,
  path,
  play,
  project,
  push,
  put,
  registry,
  rollBack,
  serve,
  undo,
} from './host.ts';

const healthcheck = { test: 'wget -qO- 127.0.0.1', interval: '1s' };
const release = (tag: string, more = {}) =>
  project({ app: { image: `localhost:5000/shop:${tag}`, ports: ['8081:80'], healthcheck, ...more } });
const crash = (code: string) => ({ image, command: ['sh', '-c', `echo last words; ${code}`] });

/** @param tag the tier of the first test */
export function badReleaseTests(tag: string): void {
  it(`rolls back a bad release after a mistyped tag${tag}`, async () => {
    await changesOf(release('1'));
    assert.deepEqual([(await play(release('typo'))).impact, await page(8081)], ['none', 'one']);
    const { said, impact } = await play(release('bad'));
    assert.match(said, /service app is unhealthy.*cannot parse the new settings/s);
    assert.equal(impact, 'outage');
    await rollBack();
    assert.equal(await page(8081), 'one');
    assert.deepEqual(await changesOf(release('1')), []);
  });

  it('returns to the last healthy release after a failed and an interrupted release', async () => {
    await changesOf(release('1'));
    assert.equal((await play(release('bad'))).exitCode, 2);
    const slow = release('bad', { healthcheck: { ...healthcheck, retries: 500 } });
    assert.equal((await play(slow, false, 'waiting: service app')).exitCode, 130);
    await rollBack();
    assert.equal(await page(8081), 'one');
  });

  it('fails a rollback until the previous release is healthy', async () => {
    await changesOf(
      release('1', {
        volumes: ['.:/files'],
        healthcheck: { ...healthcheck, test: '[ ! -e /files/broken ]' },
      }),
    );
    await changesOf(release('2'));
    await inProject('touch broken');
    for (const _ of [1, 2]) {
      const { exitCode, said } = await undo();
      assert.match(said, /service app is unhealthy/);
      assert.equal(exitCode, 2);
    }
    await inProject('rm broken');
    await rollBack();
    assert.equal(await page(8081), 'one');
  });

  it('pulls a pruned image again, and removes its tags with their records', async () => {
    await registry(push('rare', serve('rare')));
    await changesOf(release('rare'));
    await changesOf(release('2'));
    await inProject('docker image prune --all --force');
    assert.match((await undo()).said, /the previous image of app, \S+, was deleted/);
    assert.equal(await page(8081), 'two');
    await registry('printf %s "$PASSWORD" | docker login -u deploy --password-stdin localhost:5000');
    await rollBack().finally(() => inProject('docker logout localhost:5000'));
    assert.equal(await page(8081), 'rare');
    await changesOf(release('2'));
    await inProject('rm -r /var/lib/ts-play/undo');
    await changesOf(release('1'));
    assert.equal(
      await inProject('docker images -q ts-play.invalid/undo'),
      await inProject('docker images -q localhost:5000/shop:2'),
    );
  });

  it('keeps the container after an equal build, and rolls back a rebuild and a removal with the volumes', async () => {
    const app = { build: '.', ports: ['8081:80'], volumes: ['/b'], healthcheck };
    const services = {
      app,
      proxy: { image, healthcheck, depends_on: { app: { condition: 'service_healthy', restart: true } } },
    };
    const tasks = (text: string) =>
      project(services, { build: 'always' }).toSpliced(
        1,
        0,
        put('start', serve(text)),
        put('Dockerfile', `FROM ${image}\nCOPY start /\nVOLUME /a`),
      );
    await changesOf(tasks('first'));
    await inProject("docker exec myapp-app-1 sh -c 'echo a >/a/f; echo b >/b/f'");
    const before = await ids();
    assert.deepEqual([await changesOf(tasks('first')), await ids()], [[], before]);
    assert.ok((await changesOf(tasks('second'))).includes('service proxy restarted: it restarts with app'));
    assert.equal(await page(8081), 'second');
    await rollBack();
    await changesOf([compose({ path, state: 'absent' })]);
    await rollBack();
    assert.equal(await inProject('docker exec myapp-app-1 cat /a/f /b/f /www/index.html'), 'a\nb\nfirst');
    const other = { app: { ...app, build: { context: '.', args: { A: '1' } } } };
    assert.match(
      (await play(project(other, { build: 'missing' }), true)).said,
      /app was built with other build settings/,
    );
    assert.deepEqual(await changesOf(project(other, { build: 'always' }), true), [
      'service proxy removed: the files do not define it',
    ]);
    const running = await ids();
    for (const check of [false, true]) {
      const { exitCode, said } = await play(project(other), check);
      assert.match(said, /service app has a build context/);
      assert.deepEqual([exitCode, await ids()], [2, running]);
    }
  });

  it('fails for a slow crash loop, also in a rerun', async () => {
    const tasks = project({ app: { ...crash('sleep 3; exit 1'), restart: 'always' } }, { within: 3 });
    for (const _ of [1, 2])
      assert.match((await play(tasks)).said, /service app keeps restarting.*last words/s);
  });

  for (const [what, db, condition] of [
    ['keeps restarting', { ...crash('exit 1'), restart: 'always', healthcheck }, 'service_healthy'],
    ['has not finished', crash('sleep 900'), 'service_completed_successfully'],
  ] as const)
    it(`quotes the log of a dependency that ${what}`, async () => {
      const { said } = await play(
        project({ db, app: { image, depends_on: { db: { condition } } } }, { within: 2 }),
      );
      assert.match(said, new RegExp(`service db ${what}.*last words`, 's'));
    });

  it('names a service whose port is in use', async () => {
    const { said } = await play(release('1', { ports: ['127.0.0.1:5000:80'] }));
    assert.match(said, /service app cannot be started.*address already in use/s);
  });

  it('continues after an interruption while a container stops', async () => {
    await changesOf(release('1', { stop_signal: 'SIGWINCH', stop_grace_period: '15s' }));
    await changesOf(release('1').slice(0, -1));
    await inProject('timeout 6 docker compose up -d || :');
    assert.match(await names(), /_myapp-app-1/);
    await changesOf(release('2'));
    assert.deepEqual([await names(), await page(8081)], ['myapp-app-1', 'two']);
  });
}
