import type { Gate, GateContext, HostView, RoleSettings, VarsSchema } from '../../../lib/index.ts';
import { askEarly } from '../early-queries.ts';
import { unavailable } from '../unavailable.ts';
import { lazyVarsOf } from '../vars-of.ts';
import { artifactFact, buildStateFact } from './build-state.ts';
import { lookUp } from './cache.ts';
import { keptVars } from './kept.ts';
import { askPlatform, distributionOf } from './platform.ts';
import type { ProgramOrigin } from './provide.ts';
import { fingerprint, type Recipe } from './recipe.ts';

/**
 * The repositories of each proxy have the program's package, or the packages for its build. A host that has the build is asked
 * nothing that its role would not ask.
 * @param isManaged whether the role applies to a host
 */
export function packagesAvailable<V, S extends VarsSchema>(
  settings: RoleSettings<S>,
  originOf: (vars: V) => ProgramOrigin,
  isManaged: (host: HostView) => boolean,
): Gate {
  const variable = `${settings.prefix}install`;
  return {
    name: `the repositories have the packages for ${settings.name}`,
    at: ['preflight'],
    async check(context) {
      const reasons = context.next.filter(isManaged).map(async (host) => {
        const listed = originOf(lazyVarsOf<V>(host, settings));
        const early =
          listed.kind === 'package' ? askEarly((own) => unavailable(own, host, listed.names), context) : [];
        const [vars] = await Promise.all([keptVars<V>(context, host, settings), ...early]);
        const origin = originOf(vars);
        if (origin.kind === 'installed') return [];
        const names = origin.kind === 'package' ? origin.names : await needed(context, host, origin.recipe);
        const problem = await unavailable(context, host, names);
        if (problem === undefined) return [];
        const other = origin.kind === 'package' ? 'source' : 'package';
        const platform = (await context.query([host], askPlatform)).get(host.name);
        const known = distributionOf(platform);
        const which = platform?.base ? '' : ' (on RHEL: BaseOS and AppStream, which need a subscription)';
        const usual = known?.[settings.prefix === 'haproxy_' ? 'haproxy' : 'keepalived'];
        return `${host.name}: ${problem}; enable a repository that has them${which}, or set ${variable}: ${other}${usual ? ` (the package of ${known?.name} is ${usual})` : ''}`;
      });
      return (await Promise.all(reasons)).flat();
    },
  };
}

/** A compiler is needed only if neither the controller nor a host has the build. Then any host of the platform may get it. */
async function needed(
  { query, next, cacheDir }: GateContext,
  host: HostView,
  recipe: Recipe,
): Promise<readonly string[]> {
  const own = (await query([host], buildStateFact(recipe))).get(host.name);
  if (own === undefined) return [];
  const print = fingerprint(recipe, own.platform);
  if (own.installed.has(print)) return [];
  const { build, runtime } = recipe.needs(own.platform);
  if (cacheDir === undefined || typeof (await lookUp(cacheDir, print)) === 'object') return runtime;
  const [buildStates, archives] = await Promise.all([
    query(next, buildStateFact(recipe)),
    query(next, artifactFact(print)),
  ]);
  const isMade =
    buildStates.values().some(({ installed }) => installed.has(print)) || archives.values().some(Boolean);
  return isMade ? runtime : [...new Set([...build, ...runtime])];
}
