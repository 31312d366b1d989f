import {
  type Handler,
  link,
  packages,
  type RoleHost,
  type Step,
  type StepContext,
  type Task,
  type TaskOptions,
} from '../../../lib/index.ts';
import { byHost } from '../per-host.ts';
import { verdict } from '../verdict.ts';
import { buildStateFact } from './build-state.ts';
import type { Place } from './builder.ts';
import { unitFirst } from './own-unit.ts';
import { currentOf, homeOf, type Recipe } from './recipe.ts';
import { type SharedBuild, sharedBuild } from './shared-build.ts';

/** Where a host gets a program from. */
export type ProgramOrigin =
  | { readonly kind: 'source'; readonly recipe: Recipe }
  /** A build that is already on the host: its folder's name, or the version at the start of that name. */
  | { readonly kind: 'installed'; readonly root: string; readonly name: string; readonly folder: string }
  /** The distribution's packages. */
  | { readonly kind: 'package'; readonly names: readonly string[] };

/** The steps that provide a program. */
export interface Provision<V> extends SharedBuild<V> {
  /** The step that installs the program and the unit at this path. A new program notifies the handler. */
  withUnit(path: string, unitTasks: (vars: V) => readonly Task[], handlerOf: (vars: V) => Handler): Step<V>;
}

/**
 * Provides a program as a build from source, an installed build or packages.
 * @param program its name, as in `haproxy`
 * @param originOf the origin for a host's variables
 * @param place which host compiles it
 */
export function provide<V>(
  program: string,
  originOf: (vars: V) => ProgramOrigin,
  place?: Place,
): Provision<V> {
  // A recipe contains functions, so a run reuses the tasks of a step only if it gets the identical recipe.
  const origins = new WeakMap<object, ProgramOrigin>();
  const recipeOf = (vars: V) => {
    const origin = origins.getOrInsertComputed(Object(vars), () => originOf(vars));
    return origin.kind === 'source' ? origin.recipe : undefined;
  };
  const built = sharedBuild(program, recipeOf, place);
  const provision: Provision<V> = {
    make: built.make,
    async install(context) {
      const [fromSource, folders] = await Promise.all([
        built.install(context),
        listInstalled(context, ({ vars }) => {
          const origin = originOf(vars);
          return origin.kind === 'installed' ? origin : undefined;
        }),
      ]);
      return (host, options = {}) => {
        const origin = originOf(host.vars);
        if (origin.kind === 'source') return fromSource(host, options);
        const tags = ['install', ...(options.tags ?? [])];
        if (origin.kind === 'package') return [packages({ names: origin.names }, { ...options, tags })];
        return installedTasks(origin, folders.get(host.name) ?? [], { ...options, tags });
      };
    },
    withUnit: (path, unitTasks, handlerOf) => async (context) => {
      const [installed, isUnitFirst] = await Promise.all([
        provision.install(context),
        unitFirst(context, path, (vars) => originOf(vars).kind === 'package'),
      ]);
      return (host) => {
        const tasks = installed(host, { notify: handlerOf(host.vars) });
        const unit = unitTasks(host.vars);
        return isUnitFirst(host) ? [...unit, ...tasks] : [...tasks, ...unit];
      };
    },
  };
  return provision;
}

/** The program whose builds are listed. */
type Program = Pick<Recipe, 'root' | 'name'>;

/** Lists the folders of installed builds, by host. Hosts without a program are skipped. */
function listInstalled<V>(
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
