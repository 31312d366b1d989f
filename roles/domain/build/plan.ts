import type { StepContext } from '../../../lib/index.ts';
import { byHost } from '../per-host.ts';
import { buildStateFact } from './build-state.ts';
import { type Artifact, lookUp } from './cache.ts';
import type { Platform } from './platform.ts';
import { fingerprint, type Recipe } from './recipe.ts';

/** The build that one host needs, and whether it is installed. */
export interface HostPlan {
  readonly host: string;
  readonly recipe: Recipe;
  readonly platform: Platform;
  readonly print: string;
  /** The complete build is installed. */
  readonly installed: boolean;
}

/** Finds out which build each host of the play needs, and whether it is installed. */
export function buildState<V>(
  context: StepContext<V>,
  recipeOf: (vars: V) => Recipe | undefined,
): Promise<ReadonlyMap<string, HostPlan>> {
  return byHost(context.hosts, async (host) => {
    const recipe = recipeOf(host.vars);
    if (recipe === undefined) return undefined;
    const answer = (await context.query([host], buildStateFact(recipe))).get(host.name);
    if (answer === undefined) return undefined;
    const print = fingerprint(recipe, answer.platform);
    return {
      host: host.name,
      recipe,
      platform: answer.platform,
      print,
      installed: answer.installed.has(print),
    };
  });
}

/** The plans whose build is not installed yet, by fingerprint. */
export function missingBuilds(plans: Iterable<HostPlan>): ReadonlyMap<string, readonly HostPlan[]> {
  return Map.groupBy(
    [...plans].filter(({ installed }) => !installed),
    ({ print }) => print,
  );
}

/** The controller's copy of a build. A damaged copy is ignored, with a warning. */
export async function cachedBuild(
  context: Pick<StepContext<unknown>, 'cacheDir' | 'warn'>,
  print: string,
): Promise<Artifact | undefined> {
  const found = await lookUp(context.cacheDir, print);
  if (found !== 'damaged') return found;
  context.warn(`build ${print} in ${context.cacheDir} is damaged: it is built again`);
  return undefined;
}
