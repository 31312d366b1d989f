import { link, type RoleHost, type StepContext, type Task, type TaskOptions } from '../../../lib/index.ts';
import { byHost } from '../per-host.ts';
import { verdict } from '../verdict.ts';
import { buildStateFact } from './build-state.ts';
import { currentOf, homeOf, type Recipe } from './recipe.ts';

/** The program whose builds are listed. */
type Program = Pick<Recipe, 'root' | 'name'>;

/** Lists the folders of installed builds, by host. Hosts without a program are skipped. */
export function listInstalled<V>(
  context: StepContext<V>,
  programOf: (host: RoleHost<V>) => Program | undefined,
): Promise<ReadonlyMap<string, readonly string[]>> {
  return byHost(context.hosts, async (host) => {
    const program = programOf(host);
    return program && (await context.query([host], buildStateFact(program))).get(host.name)?.folders;
  });
}

/** Links an installed build as the current one. Fails if no build matches, or several do. */
export function installedTasks(
  program: Program & { readonly folder: string },
  folders: readonly string[],
  options: TaskOptions,
): readonly Task[] {
  const { folder } = program;
  const matching = folders.filter((name) => name === folder || name.startsWith(`${folder}-`));
  const [only] = matching;
  if (only !== undefined && matching.length === 1) {
    return [link({ path: currentOf(program), to: only }, options)];
  }
  const why =
    matching.length > 1
      ? `several builds match: ${matching.join(', ')}`
      : `${homeOf(program)} has ${folders.length === 0 ? 'no builds' : `only ${folders.join(', ')}`}`;
  const that = `one build ${folder} of ${program.name} is installed`;
  return [verdict({ that }, [why], { tags: options.tags ?? [] })];
}
