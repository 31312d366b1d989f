// What the inventory leaves open about a program's installation, the hosts decide: a run never replaces a build by a package or by
// another version only because a default has changed.
import {
  defineFact,
  type Fact,
  type HostView,
  inputError,
  nameOfStep,
  type RoleHost,
  type RoleSettings,
  type Step,
  type StepContext,
  sh,
  step,
  type VarsSchema,
} from '../../../lib/index.ts';
import { askEarly } from '../early-queries.ts';
import { memoize } from '../memoize.ts';
import { byHost } from '../per-host.ts';
import { givenBuildVariable } from '../settings/build.ts';
import { isGiven } from '../settings/given.ts';
import { lazyVarsOf } from '../vars-of.ts';
import { withMembers } from '../with-members.ts';

/** A program that the unit of ts-play starts. */
type Installed = { readonly install: 'package' } | { readonly install: 'source'; readonly version?: string };

type Context = Pick<StepContext<unknown>, 'query' | 'playHosts'>;
type Settings = RoleSettings<VarsSchema>;
type Values = Readonly<Record<string, string>>;

const askInstalled = memoize(({ prefix }: Settings): Fact<Installed | undefined> => {
  const name = prefix.slice(0, -1);
  return defineFact({
    name: `how ${name} is installed`,
    script: sh`unit=${`/usr/local/lib/systemd/system/${name}.service`}
if [ -r "$unit" ]; then
  while IFS=' ' read -r word _; do
    case $word in
      ExecStart=*/current/sbin/*) word=\${word#*=}; printf 'build %s\n' "$(readlink "\${word%/sbin/*}")" ;;
      ExecStart=*) echo package ;;
    esac
  done <"$unit"
fi`,
    parse({ stdout }) {
      if (!stdout.startsWith('build'))
        return stdout.startsWith('package') ? { install: 'package' } : undefined;
      const version = /^build (\S+)-[0-9a-f]{12}$/m.exec(stdout)?.[1];
      return { install: 'source', ...(version !== undefined && { version }) };
    },
  });
});

function hasVersion(host: HostView, { prefix }: Settings): boolean {
  return ['version', 'source', 'sha256', 'use_installed'].some((end) => isGiven(host, prefix + end));
}

/** Whether the inventory leaves the method or the version to the host. */
function isUndecided(host: HostView, settings: Settings): boolean {
  const name = `${settings.prefix}install`;
  if (!isGiven(host, name)) return true;
  return lazyVarsOf<Values>(host, settings)[name] === 'source' && !hasVersion(host, settings);
}

/**
 * The values of `*_install` and `*_version` that replace their defaults on a host: those of its installation, or else of another proxy.
 * @throws PlayError `input` if the host has the package, and the inventory describes a build without asking for one
 */
async function keptValues(context: Context, host: HostView, settings: Settings): Promise<Values> {
  const { prefix } = settings;
  const has = (end: string) => isGiven(host, prefix + end);
  if (!isUndecided(host, settings)) return {};
  const own = (await context.query([host], askInstalled(settings))).get(host.name);
  const variable = givenBuildVariable(host, settings);
  if (!has('install') && own?.install === 'package' && variable !== undefined)
    throw inputError(`${variable} describes a build from source, but ${host.name} has the package`, {
      next: `set ${prefix}install: source to replace the package, or ${prefix}install: package to keep it`,
    });
  const isOpen = !has('install') && variable === undefined;
  const fits = (each: Installed | undefined) => each !== undefined && (isOpen || each.install === 'source');
  const found = fits(own)
    ? own
    : [...(await context.query(context.playHosts, askInstalled(settings))).values()].find(fits);
  if (found?.install !== 'source') return {};
  const version = hasVersion(host, settings) ? undefined : found.version;
  return { [`${prefix}install`]: 'source', ...(version !== undefined && { [`${prefix}version`]: version }) };
}

/** The variables of a host for a gate, with the installation that it keeps. */
export async function keptVars<V>(context: Context, host: HostView, settings: Settings): Promise<V> {
  const values = await keptValues(context, host, settings);
  const vars = lazyVarsOf<Values>(host, settings);
  return new Proxy({}, { get: (_, name: string) => values[name] ?? vars[name] }) as V;
}

/** A run reuses the tasks of a step only for identical variables. */
const variantsOf = memoize((_: object) => new Map<string, object>());

function withValues<V extends object>(host: RoleHost<V>, values: Values = {}): RoleHost<V> {
  if (Object.keys(values).length === 0) return host;
  const vars = variantsOf(host.vars).getOrInsertComputed(JSON.stringify(values), () => ({
    ...host.vars,
    ...values,
  }));
  return { ...host, vars: vars as V };
}

/** Returns a function that gives a step the variables with the installation that each host keeps. */
export function keepingInstallation<V extends object>(settings: Settings): (original: Step<V>) => Step<V> {
  return (original) =>
    step<V>(nameOfStep(original) ?? 'install', async (context) => {
      const early = context.hosts.some((host) => isUndecided(host, settings))
        ? askEarly(original, context)
        : [];
      const values = await byHost(context.hosts, (host) => keptValues(context, host, settings));
      await Promise.all(early);
      const kept = (host: RoleHost<V>) => withValues(host, values.get(host.name));
      const layout = await original(withMembers(context, { hosts: context.hosts.map(kept) }));
      return (host) => layout(kept(host));
    });
}
