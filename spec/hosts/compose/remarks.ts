// What the ordinary task says about addresses, volumes and `docker update`.
import assert from 'node:assert/strict';
import { changesOf, image, inProject, play, project } from './host.ts';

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

  it('warns before a renamed volume starts empty', async () => {
    await changesOf(project({ app: { image, volumes: ['/data'] } }));
    const { said } = await play(project({ app: { image, volumes: ['data:/data'] } }), true);
    assert.match(said, /service app gets the empty volume myapp_data, and its data stays in [0-9a-f]{64}/);
  });

  it('warns about docker update, and reverts it at level 4', async () => {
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
    const atLevel4 = async () => (await play(tasks, false, undefined, 4)).changes;
    await changesOf(tasks);
    assert.deepEqual(await atLevel4(), []);
    await inProject('docker update --restart=no myapp-app-1');
    const { said, changes } = await play(tasks);
    assert.deepEqual([said.split(' differs')[0], changes], ['the restart policy of service app', []]);
    assert.deepEqual(await atLevel4(), ['service app recreated: its restart policy has changed']);
    assert.equal(
      await inProject("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' myapp-app-1"),
      'always',
    );
  });
}
