import {
  defineHandoff,
  type Layout,
  link,
  messageOf,
  PlayError,
  packages,
  type RoleHost,
  type StepContext,
  type Task,
  type TaskOptions,
} from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import { build } from './build.ts';
import { artifactFact } from './build-state.ts';
import { type Builder, chooseBuilder, type Place } from './builder.ts';
import { type Artifact, cachePath, keep, withCacheSpace } from './cache.ts';
import { refusal, type Trial, trialFact } from './download.ts';
import { install } from './install.ts';
import { buildState, cachedBuild, type HostPlan, missingBuilds } from './plan.ts';
import { isRedHat, platformLabel } from './platform.ts';
import { artifactPath, currentOf, folderName, type Recipe } from './recipe.ts';

/** Results of a play's first step, for its second step. */
interface Findings {
  readonly plans: ReadonlyMap<string, HostPlan>;
  /** The host that makes each build, by fingerprint. */
  readonly builders: ReadonlyMap<string, Builder>;
}

/** Returns the tasks that install a program on one host. */
export type InstallLayout<V> = (host: RoleHost<V>, options?: TaskOptions) => readonly Task[];

/** The two steps of a build that is made once for each platform and set of flags, and then shared. */
export interface SharedBuild<V> {
  /** First step: one host of each platform makes the missing builds that the controller has no copy of. */
  make(context: StepContext<V>): Promise<Layout<V>>;
  /**
   * Next step: downloads the builds to the controller and returns the tasks that install them. `options` apply to the
   * tasks that install the build and make it the current one.
   */
  install(context: StepContext<V>): Promise<InstallLayout<V>>;
}

/**
 * @param program its name, as in `haproxy`
 * @param recipeOf the recipe for a host's variables; undefined if nothing is to be built
 * @param place which host compiles it
 */
export function sharedBuild<V>(
  program: string,
  recipeOf: (vars: V) => Recipe | undefined,
  place: Place = 'first',
): SharedBuild<V> {
  const findings = defineHandoff<Findings>({
    name: `builds of ${program}`,
    from: `the step that builds ${program}`,
    scope: 'play',
  });
  return {
    async make(context) {
      const plans = await buildState(context, recipeOf);
      const builders = await chooseBuilders(context, plans, place);
      context.handOff(findings, { plans, builders });
      const trials = await tryDownloads(context, plans, builders);
      return ({ name }) => {
        const plan = plans.get(name);
        if (plan === undefined) return [];
        const { recipe } = plan;
        const trial = trials.get(name);
        return trial?.trouble !== undefined && 'url' in recipe.source
          ? [refusal(name, recipe, recipe.source.url, trial.trouble, context.check)]
          : buildTasks(plan, builders.get(plan.print), trial);
      };
    },
    async install(context) {
      const { plans, builders } = await context.received(findings, async () => ({
        plans: await buildState(context, recipeOf),
        builders: new Map(),
      }));
      const artifacts = await collect(context, plans, builders);
      return ({ name }, options) => {
        const plan = plans.get(name);
        if (plan === undefined) throw failedError(`no build is planned for ${name}`);
        return installTasks(plan, builders.get(plan.print), artifacts.get(plan.print), options);
      };
    },
  };
}

async function chooseBuilders<V>(
  context: StepContext<V>,
  plans: ReadonlyMap<string, HostPlan>,
  place: Place,
): Promise<ReadonlyMap<string, Builder>> {
  const builders = new Map<string, Builder>();
  for (const print of missingBuilds(plans.values()).keys()) {
    if (await cachedBuild(context, print)) continue;
    const plansOfBuild = [...plans.values()].filter((plan) => plan.print === print);
    const hosts = plansOfBuild.map(({ host }) => ({ name: host }));
    const archives = await context.query(hosts, artifactFact(print));
    const builder = chooseBuilder(
      plansOfBuild
        .filter(({ host }) => archives.has(host))
        .map(({ host, installed }) => ({
          name: host,
          installed,
          artifact: archives.get(host) !== undefined,
        })),
      place,
    );
    if (builder) builders.set(print, builder);
  }
  return builders;
}

/** Only hosts that are about to compile a source from a URL try to download it. */
async function tryDownloads<V>(
  context: StepContext<V>,
  plans: ReadonlyMap<string, HostPlan>,
  builders: ReadonlyMap<string, Builder>,
): Promise<ReadonlyMap<string, Trial>> {
  const trials = [...builders.values()].map(async ({ host, how }) => {
    const recipe = plans.get(host)?.recipe;
    if (how !== 'compile' || recipe === undefined || !('url' in recipe.source)) return [];
    return [...(await context.query([{ name: host }], trialFact(recipe, recipe.source.url)))];
  });
  return new Map((await Promise.all(trials)).flat());
}

/** The tasks of the host that makes the build. Other hosts have none. */
function buildTasks(plan: HostPlan, builder: Builder | undefined, trial: Trial | undefined): readonly Task[] {
  const { host, recipe, platform, print } = plan;
  if (builder === undefined || builder.host !== host || builder.how === 'ready') return [];
  const { how } = builder;
  const make = build({ recipe, print, how }, { timeLimit: 1800, tags: ['build'] });
  if (how === 'pack') return [make];
  const { build: tools, runtime } = recipe.needs(platform);
  // The build packages would install the runtime packages anyway, as dependencies. The next step skips them on this
  // host.
  const names = [...new Set([...tools, ...runtime, ...downloadTools(plan, trial)])];
  return [
    packages({ names, markManual: false }, { title: `packages to build ${recipe.name}`, tags: ['build'] }),
    make,
  ];
}

/** A minimal Debian can't download by HTTPS. Red Hat's systems always have curl. */
function downloadTools({ recipe, platform }: HostPlan, trial: Trial | undefined): readonly string[] {
  const isFromUpstream = 'isUpstream' in recipe.source && !isRedHat(platform);
  return isFromUpstream || trial?.hasTool === false ? ['curl', 'ca-certificates'] : [];
}

/**
 * Downloads all builds that a host is missing to the controller. Returns the archives, or the reasons why there are
 * none.
 */
async function collect<V>(
  context: StepContext<V>,
  plans: ReadonlyMap<string, HostPlan>,
  builders: ReadonlyMap<string, Builder>,
): Promise<ReadonlyMap<string, Artifact | string>> {
  const artifacts = new Map<string, Artifact | string>();
  for (const [print, [plan]] of missingBuilds(plans.values())) {
    const cached = await cachedBuild({ cacheDir: context.cacheDir, warn: () => {} }, print);
    if (cached) artifacts.set(print, cached);
    else if (plan && !context.check)
      artifacts.set(print, await fetchFrom(context, plan, builders.get(print)));
  }
  return artifacts;
}

async function fetchFrom<V>(
  context: StepContext<V>,
  { recipe, platform, print }: HostPlan,
  builder: Builder | undefined,
): Promise<Artifact | string> {
  if (builder === undefined) return 'no host of its platform could build it';
  const { host } = builder;
  if (!context.hosts.some(({ name }) => name === host)) return `${host} should have built it, but failed`;
  const expected = (await context.query([{ name: host }], artifactFact(print))).get(host);
  if (expected === undefined) return `${host} should have built it, but has no archive of it`;
  try {
    return await withCacheSpace(context.cacheDir, async (dir) => {
      const sha256 = await context.download({ name: host }, artifactPath(print), cachePath(dir, print));
      if (sha256 !== expected) return `its archive changed during the download from ${host}: run again`;
      const { name, version } = recipe;
      return keep(dir, print, { name, version, platform: platformLabel(platform), sha256 });
    });
  } catch (thrown) {
    if (thrown instanceof PlayError && thrown.kind === 'aborted') throw thrown;
    return `it could not be copied from ${host}: ${messageOf(thrown)}`;
  }
}

function installTasks(
  plan: HostPlan,
  builder: Builder | undefined,
  artifact: Artifact | string | undefined,
  options: TaskOptions = {},
): readonly Task[] {
  const { host, recipe, platform, print } = plan;
  const { runtime } = recipe.needs(platform);
  const compiledHere = builder?.how === 'compile' && builder.host === host;
  const tags = ['install', ...(options.tags ?? [])];
  return [
    ...(compiledHere || runtime.length === 0
      ? []
      : [packages({ names: runtime, markManual: false }, { title: `libraries of ${recipe.name}`, tags })]),
    install({ recipe, print, artifact: artifact ?? 'it has not been built yet' }, { ...options, tags }),
    link({ path: currentOf(recipe), to: folderName(recipe, print) }, { ...options, tags }),
  ];
}
