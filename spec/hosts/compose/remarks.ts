// What the ordinary task says about addresses, volumes and `docker update`.
import assert from 'node:assert/strict';
import { changesOf, ids, image, inProject, play, project } from './host.ts';

export function remarkTests(): void {
  it('warns if a running service depends on a service with a new address', async () => {
    const services = (color: string, more = {}, restart = false) =>
      project({
        ...more,
        app: { image, environment: { color }, depends_on: Object.keys(more) },
        proxy: { image, depends_on: { app: { condition: 'service_started', restart } } },
      });
    await changesOf(services('red'));
    assert.equal((await play(services('blue'))).said, '');
    const { said } = await play(services('green', { cache: { image } }));
    assert.match(said, /^service proxy keeps running, but service app has a new address.*restart: true/);
  });

  it('refuses to start a service with an empty volume in place of its data', async () => {
    await changesOf(project({ app: { image, volumes: ['/data'] } }));
    const before = await ids();
    const { said, exitCode } = await play(project({ app: { image, volumes: ['data:/data'] } }));
    assert.match(said, /app would get the empty volume myapp_data, while its data stays in [0-9a-f]{64}/);
    assert.deepEqual([exitCode, await ids()], [2, before]);
  });

  it('reverts docker update', async () => {
    const limited = { image, restart: 'on-failure:3', mem_limit: '64m', pids_limit: 50 };
    const deploy = {
      restart_policy: { condition: 'any' },
      resources: { limits: { memory: '64M' } },
    };
    const tasks = project({
      app: { image, restart: 'always' },
      limited,
      swarm: { image, deploy },
      plain: { image },
    });
    await changesOf(tasks);
    assert.deepEqual(await changesOf(tasks), []);
    await inProject('docker update --restart=no myapp-app-1');
    assert.deepEqual(await changesOf(tasks), ['service app recreated: its restart policy has changed']);
    assert.equal(
      await inProject("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' myapp-app-1"),
      'always',
    );
  });
}
