// Runs the task with `rolling` against the stand-in for Docker.
import { type ComposeWant, compose, file, type RunOptions } from '../../../lib/index.ts';
import { eachWorld, rewriting } from '../../features/undo/world.ts';
import { type Definition, DockerStandIn } from './docker-stand-in.ts';

const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export type Services = Readonly<Record<string, Definition>>;

export const needs = (...names: readonly string[]) => ({
  depends_on: Object.fromEntries(names.map((name) => [name, { condition: 'service_started' }])),
});
export const waitsFor = (name: string) => ({
  depends_on: { [name]: { condition: 'service_completed_successfully' } },
});
export const app = (image: string, more: object = {}) => ({
  image,
  healthcheck: { test: ['CMD', 'true'] },
  ...more,
});

/** A new project for each test of the current `describe`. */
export function eachShop() {
  const world = eachWorld();
  let docker: DockerStandIn;
  beforeEach(async () => {
    docker = new DockerStandIn(world().at('compose.yaml'));
    await docker.install(`${world().top}/bin/docker`);
  });
  afterEach(() => docker.close());
  const connect = async () =>
    rewriting(world(), [
      [PATH, `PATH=${world().top}/bin:/usr/bin:/bin`],
      ['do sleep 1; examine', 'do examine'],
      ['{ sleep 5;', '{ :;'],
      ['    sleep 1\n', ''],
      ['/var/lib/ts-play/compose.1', `${world().top}/compose.1`],
      ['/var/lib/ts-play/deployments.1', `${world().top}/deployments.1`],
    ]);
  const tasks = (services: Services, want: Partial<ComposeWant> = {}) => [
    file({ path: world().at('compose.yaml'), content: JSON.stringify({ services }) }),
    compose({ path: world().root, rolling: ['app'], ...want }),
  ];
  const withChanges = async <T>(work: () => Promise<T>) => {
    docker.changes = [];
    return { ...(await work()), changes: docker.changes };
  };
  return {
    docker: () => docker,
    world,
    connect,
    tasks,
    deploy: (services: Services, want: Partial<ComposeWant> = {}, options: Partial<RunOptions> = {}) =>
      withChanges(() => world().play(tasks(services, want), { connect, ...options })),
    undo: () => withChanges(() => world().undo({}, { connect })),
    state: () =>
      docker.containers.map((each) => `${each.name.slice(5)} ${each.definition.image} ${each.status}`).sort(),
  };
}
