import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { compose, directory, file, secret, secretEnv, sh } from '../../../lib/index.ts';
import {
  changesOf,
  image,
  inProject,
  logins,
  names,
  page,
  path,
  play,
  project,
  put,
  rollBack,
  serve,
  undo,
} from './host.ts';

const CHARACTERS = [...'\'"\\\\$$`{}#= \t\n\r:-anr01é€'];

/** The same strings for the same `SEED`. */
function randomValue(index: number): string {
  const bytes = createHash('sha256').update(`${process.env['SEED']} ${index}`).digest();
  return Array.from(bytes.subarray(0, 1 + (index % 12)), (byte) => CHARACTERS[byte % CHARACTERS.length]).join(
    '',
  );
}

export function fileTests(): void {
  it('notices a replaced mounted file, and waits for health after a handler', async () => {
    const app = { image, ports: ['8081:80'], volumes: ['./start:/start'] };
    const notify = { name: 'restart app', script: sh`docker restart myapp-app-1` };
    const tasks = (content: string, want = {}, options = {}) =>
      project({ app }, want).toSpliced(1, 0, file({ path: `${path}/start`, content }, options));
    await changesOf(tasks(serve('a'), {}, { notify }));
    for (const check of [true, false]) {
      const { said, exitCode } = await play(tasks(serve('b'), {}, { notify }), check);
      assert.deepEqual([said, exitCode], ['', 0]);
    }
    for (const check of [true, false])
      assert.deepEqual(await changesOf(tasks(serve('c')), check), [
        `service app recreated: its mounted file ${path}/start has changed`,
      ]);
    assert.equal(await page(8081), 'c');
    await rollBack();
    assert.equal(await page(8081), 'b');
    await changesOf(tasks(serve('d')));
    assert.equal(await page(8081), 'd');
    assert.match(
      (await play(tasks('echo oops; exit 1', {}, { notify }))).said,
      /app has exited with code 1.*oops/s,
    );
  });

  it('waits for health after the handlers that undo repeats', async () => {
    const job = { image, command: ['sh', '-c', ':'] };
    const app = {
      image,
      volumes: ['./start:/start', './flags:/flags'],
      depends_on: { job: { condition: 'service_completed_successfully' } },
      healthcheck: { test: 'test ! -e /flags/down && wget -qO- 127.0.0.1', interval: '1s', retries: 5 },
    };
    const notify = { name: 'restart all', script: sh`docker restart myapp-job-1 myapp-app-1` };
    const tasks = (content: string, environment = {}) =>
      project({ app: { ...app, environment }, job }, { within: 10 }).toSpliced(
        1,
        0,
        file({ path: `${path}/start`, content }, { notify }),
      );
    const health = () => inProject("docker inspect --format '{{.State.Health.Status}}' myapp-app-1");
    await changesOf(tasks(`sleep 2; ${serve('a')}`));
    const bad = await play(tasks('exit 1'));
    assert.deepEqual([bad.exitCode, bad.changes], [2, []]);
    await inProject('touch flags/down');
    const { exitCode, said } = await undo();
    assert.equal(exitCode, 2, said);
    assert.match(said, /service app is (unhealthy|not healthy)/);
    await inProject('rm flags/down');
    await rollBack();
    assert.equal(await health(), 'healthy');
    const replaced = await play(tasks('exit 1', { RELEASE: '2' }));
    assert.match(replaced.said, /app has exited with code 1/);
    assert.doesNotMatch(JSON.stringify(replaced.events), /flushHandlers/);
    await rollBack();
    assert.equal(await health(), 'healthy');
  });

  it('keeps the containers of other files', async () => {
    const tasks = ['db', 'app'].flatMap((name) => [
      put(`${name}.yml`, { services: { [name]: { image } } }),
      compose({ path, logins, files: [`${name}.yml`] }),
    ]);
    await changesOf([directory({ path }), ...tasks]);
    assert.deepEqual([await changesOf(tasks), await names()], [[], 'myapp-app-1 myapp-db-1']);
    await changesOf([compose({ path, files: ['app.yml'], state: 'absent' })]);
    assert.equal(await names(), 'myapp-db-1');
  });

  it('passes random values through env_file and .env, and through a rollback', async () => {
    const values = Array.from({ length: 300 }, (_, index) => randomValue(index));
    const content = (prefix: string) =>
      secretEnv(Object.fromEntries(values.map((value, index) => [prefix + index, value])), {
        format: 'compose',
      });
    const environment = values.map((_, index) => `B${index}=\${B${index}}`);
    const files = [
      file({ path: `${path}/a.env`, content: content('A') }),
      file({ path: `${path}/.env`, content: content('B') }),
    ];
    const assertArrived = async () => {
      const encoded = await inProject('docker exec myapp-app-1 cat /proc/self/environ | base64');
      const all = Buffer.from(encoded, 'base64').toString().split('\0');
      assert.deepEqual(
        values.filter((value, at) => !all.includes(`A${at}=${value}`) || !all.includes(`B${at}=${value}`)),
        [],
      );
    };
    await changesOf(project({ app: { image, env_file: 'a.env', environment } }).toSpliced(1, 0, ...files));
    await assertArrived();
    await changesOf([compose({ path, state: 'absent' })]);
    await rollBack();
    await assertArrived();
  });

  it('fails for unset variables without showing a part of a secret', async () => {
    const app = { image, env_file: 'a.env', environment: ['A=$DB_PASSWORD'] };
    for (const [format, error] of [
      ['docker', /format: 'compose'/],
      ['compose', /the variable DB_PASSWORD /],
    ] as const) {
      const content = secretEnv({ PASSWORD: secret('Xk3$Tr0ub4dor9z') }, { format });
      const { said, events, exitCode } = await play(
        project({ app }).toSpliced(1, 0, file({ path: `${path}/a.env`, content })),
      );
      assert.match(said, error);
      assert.deepEqual(
        [exitCode, await names(), JSON.stringify(events).includes('Tr0ub4dor9z')],
        [2, '', false],
      );
    }
  });
}
