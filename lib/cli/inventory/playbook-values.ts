import type { Vars } from '../../inventory/inventory.ts';
import type { Sources } from '../../job/open.ts';
import type { LoadedPlaybook } from '../../load/load-playbook.ts';
import { type HostView, hostDefaults } from '../../model/host-view.ts';
import { isRoleUse, type RoleUse } from '../../model/role.ts';
import { playHosts } from '../../run/prepare/hosts-of.ts';
import { makePlaybook } from '../../run/prepare/make.ts';
import type { Place } from '../../util/errors.ts';
import { findPlace, shownPath } from '../../util/files/source-places.ts';
import { HostViews } from '../../variables/host-views.ts';
import { roleFiles } from '../../variables/role-files.ts';
import type { SetValue } from './explain.ts';

/** What the roles of a playbook add to the variables of hosts. */
export interface PlaybookValues {
  /** The defaults of the host's roles: every other value overrides them. */
  defaults(host: string): ReadonlyMap<string, SetValue>;
  /** The values that the playbook gives to the host's roles: they override the inventory. */
  given(host: string): ReadonlyMap<string, SetValue>;
  /** The variables that templates see in the last role of the host; undefined if it has none. */
  seen?(host: string): Vars | undefined;
}

/** Without a playbook, there are none. */
export const noPlaybookValues: PlaybookValues = { defaults: () => new Map(), given: () => new Map() };

type Named = readonly [variable: string, value: SetValue];

/** Reads the values from the playbook's plays. A playbook with parameters needs them in `-e`. */
export async function playbookValues(
  { playbook: loaded, files }: LoadedPlaybook,
  { inventory, extra }: Sources,
): Promise<PlaybookValues> {
  const { playbook } = await makePlaybook(loaded, { inventory, extraVars: extra, write: false });
  const views = new HostViews(inventory, extra);
  const plays = playbook.plays.map(({ name, hosts, roles = [] }) => {
    const uses = roles.filter(isRoleUse);
    const matched = playHosts(name, hosts, inventory, () => {}).hosts;
    views.add(uses, matched);
    const defaults = uses.flatMap((use) => [...defaultsOf(use, files), ...inFiles(use, 'defaults')]);
    const given = [
      ...uses.flatMap((use) => inFiles(use, 'vars')),
      ...uses.flatMap((use) => givenOf(use, name, files)),
    ];
    return {
      hosts: new Map(matched.map((host) => [host.name, views.of(host)])),
      defaults: (host: HostView) => [...defaults, ...uses.flatMap((use) => hostDefaultsOf(use, host, views))],
      given: () => given,
      uses,
    };
  });
  const collect = (part: 'defaults' | 'given') => (host: string) =>
    new Map(
      plays.flatMap((play) => {
        const view = play.hosts.get(host);
        return view === undefined ? [] : play[part](view);
      }),
    );
  const seen = (name: string) => {
    const host = inventory.hosts.get(name);
    const uses = plays.findLast((play) => play.hosts.has(name) && play.uses.length > 0)?.uses;
    return host && uses && views.scope(host, { roles: uses }, uses.at(-1)).vars;
  };
  return { defaults: collect('defaults'), given: collect('given'), seen };
}

/** Without the files that depend on the host: their choice may need facts. */
function inFiles({ name: role, source }: RoleUse, kind: 'defaults' | 'vars'): readonly Named[] {
  const from = `${kind === 'defaults' ? 'default' : 'variable'} of ${role}`;
  return roleFiles(source)
    [kind].flatMap(({ isByHost, candidates }) => (isByHost ? [] : candidates))
    .flatMap(({ entries }) => [...entries.values()])
    .map(({ key, value, place }) => [
      key,
      { value, place: { ...place, file: shownPath(place.file ?? '') }, from },
    ]);
}

function defaultsOf({ name: role, schema, source }: RoleUse, files: readonly string[]): readonly Named[] {
  const own = files.filter((file) => file === source?.place.file);
  const placeOf = (variable: string) => ({
    ...placeIn(own, variable, false),
    ...placeIn(files, variable, true),
  });
  return Object.entries(schema.properties).flatMap(([variable, property]) =>
    'default' in property && property.default !== undefined
      ? [[variable, { value: property.default, place: placeOf(variable), from: `default of ${role}` }]]
      : [],
  );
}

function hostDefaultsOf(use: RoleUse, host: HostView, { context }: HostViews): readonly Named[] {
  const from = `default of ${use.name} for this host`;
  return Object.entries(hostDefaults(use, host, context) ?? {}).flatMap(([variable, value]) =>
    value === undefined ? [] : [[variable, { value, place: {}, from }]],
  );
}

function givenOf({ name: role, given }: RoleUse, play: string, files: readonly string[]): readonly Named[] {
  const from = `role ${role} in play "${play}"`;
  return Object.entries(given).flatMap(([variable, value]) =>
    value === undefined ? [] : [[variable, { value, place: placeIn(files, variable, false), from }]],
  );
}

/** The first line that defines a variable in a schema, `port: {`, or that sets it, `port: 80`. */
function placeIn(files: readonly string[], variable: string, isSchema: boolean): Place {
  if (!/^\w+$/.test(variable)) return {};
  const pattern = new RegExp(isSchema ? `\\b${variable}: *\\{` : `\\b${variable}(?:: *[^{ ]| *[,}])`);
  const place = findPlace(files, (line) => line.search(pattern));
  return place?.file ? { ...place, file: shownPath(place.file) } : {};
}
