import type { Inventory, InventoryHost, Vars } from '../inventory/inventory.ts';
import { findHost } from '../inventory/missing-hosts.ts';
import { type ExtraVars, extraVarPlace } from '../inventory/vars/extra-vars.ts';
import { withNotedReads } from '../inventory/vars/templates.ts';
import {
  type DefaultsContext,
  type HostView,
  hostDefaults,
  type RoleHost,
  type RoleSettings,
} from '../model/host-view.ts';
import type { Play } from '../model/play.ts';
import type { RoleUse } from '../model/role.ts';
import type { Place } from '../util/errors.ts';
import { revealValue } from '../util/secrets/secret.ts';
import { didYouMean } from '../util/text/nearest.ts';
import type { CodedWarn } from '../validation/rules/warning.ts';
import { maskedHost, valueForCode, varsForCode } from '../validation/schema/decrypted-vars.ts';
import type { CheckedVars, VarsSchema } from '../validation/schema/schema.ts';
import { playFiles } from './play-files.ts';
import { RoleScope } from './role-scope.ts';
import { RunSelection } from './selection.ts';
import { roleVar } from './vars.ts';

/** A host's roles that have one schema, and the values that were read so far. */
interface Settings {
  readonly uses: readonly RoleUse[];
  readonly values: Map<string, unknown>;
}

/** The hosts of an inventory as roles see them, with the variables that the playbook gives to their roles. */
export class HostViews {
  readonly selection: RunSelection;
  readonly #inventory: Inventory;
  readonly extra: ExtraVars;
  /** All roles that the playbook has for a host, in order. */
  readonly #uses = new Map<string, RoleUse[]>();
  /** By role and host: the `varsFiles` of the role's play. */
  readonly #varsFiles = new Map<RoleUse, Map<string, Play['varsFiles']>>();
  /** By play and host: how many of its roles belong to earlier plays. */
  readonly #offsets = new Map<object, Map<string, number>>();
  readonly #known = new Map<InventoryHost, HostView>();
  readonly #counted = new Map<InventoryHost, HostView>();
  /** The views without their getters, which make spreading slow. */
  readonly #copies = new Map<InventoryHost, HostView>();
  /** The variables that the inventory has a doubt about. */
  readonly #doubtful: ReadonlySet<string | undefined>;
  readonly #noted = new WeakMap<CheckedVars, Vars>();
  /** Increases when code accesses the variables of a host that it has from a step's context. */
  reads = 0;
  /** By schema, then by host. Roles read the same settings of all hosts in many steps. */
  readonly #settings = new Map<VarsSchema, Map<string, Settings>>();
  readonly context: DefaultsContext = { group: (name) => this.group(name) };

  constructor(inventory: Inventory, extra: ExtraVars, selection = new RunSelection({})) {
    this.selection = selection;
    this.#inventory = inventory;
    this.extra = extra;
    this.#doubtful = new Set(inventory.doubts?.map(({ variable }) => variable));
  }

  /** Adds the roles that a play has for these hosts, also those that `--role` or `--limit` exclude. */
  add(
    roles: readonly RoleUse[],
    hosts: readonly { readonly name: string }[],
    play: Pick<Play, 'varsFiles'> = {},
  ): void {
    const { varsFiles } = play;
    this.#offsets.set(play, new Map(hosts.map(({ name }) => [name, this.#uses.get(name)?.length ?? 0])));
    for (const { name } of varsFiles ? hosts : [])
      for (const use of roles) this.#varsFiles.getOrInsertComputed(use, () => new Map()).set(name, varsFiles);
    for (const { name } of hosts) this.#uses.set(name, [...(this.#uses.get(name) ?? []), ...roles]);
    this.#settings.clear();
  }

  of(host: InventoryHost): HostView {
    return this.#counted.getOrInsertComputed(host, () => this.counting(this.#plain(host)));
  }

  /** Lets a host count {@link reads}. Its variables stay ordinary objects, because `structuredClone` rejects a proxy. */
  counting<H extends HostView>(view: H): H {
    return new Proxy(view, {
      get: (target, key) => {
        if (key === 'vars' || key === 'inventoryVars' || key === 'setting') this.reads += 1;
        return Reflect.get(target, key);
      },
    });
  }

  #withNotedReads(vars: CheckedVars): Vars {
    return this.#noted.getOrInsertComputed(vars, () => withNotedReads(vars as Vars, this.#doubtful));
  }

  #plain(host: InventoryHost): HostView {
    const known = this.#known.get(host);
    if (known) return known;
    // Listing the variables fails for a host that a worker's inventory lacks, so it waits for the first use.
    let vars: Vars | undefined;
    const noted = () => this.#withNotedReads(host.vars);
    return this.#known.getOrInsertComputed(host, () => ({
      name: host.name,
      // A getter, so that an address with a template is an error only if it is used.
      get address() {
        const { ansible_host: given } = host.vars;
        const address = revealValue(given);
        return typeof address === 'string' && address !== '' ? address : host.name;
      },
      groups: host.groups,
      get inventoryVars() {
        vars ??= noted();
        return vars;
      },
      get vars() {
        vars ??= noted();
        return varsForCode(vars);
      },
      toJSON: maskedHost,
      // The schema check guarantees the type.
      setting: this.#setting.bind(this, host) as HostView['setting'],
      selection: () => this.selection.of(host.name),
      extraVarNames: () => Object.keys(this.extra.vars),
      givenByPlaybook: () =>
        (this.#uses.get(host.name) ?? []).flatMap(({ given }) =>
          Object.keys(given).filter((name) => given[name] !== undefined),
        ),
    }));
  }

  /** A host with its variables for one role. */
  withVars(host: InventoryHost, vars: CheckedVars): RoleHost<CheckedVars> {
    const copy = this.#copies.getOrInsertComputed(host, () => ({ ...this.#plain(host) }));
    return { ...copy, vars: varsForCode(this.#withNotedReads(vars)) };
  }

  /** What templates see on a host. @param role one of the play's roles; none for the play's own tasks */
  scope(
    host: InventoryHost,
    play: Pick<Play, 'roles' | 'varsFiles' | 'allow'> = {},
    role?: RoleUse,
  ): RoleScope {
    const offset = play.allow?.includes('unseen-variable') ? 0 : this.#offsets.get(play)?.get(host.name);
    return new RoleScope(
      {
        host,
        view: this.#plain(host),
        context: this.context,
        inventory: this.#inventory,
        extra: this.extra,
        roles: play.roles ?? [],
        earlier:
          this.#uses
            .get(host.name)
            ?.slice(0, offset ?? 0)
            .filter((use) => use.foreign) ?? [],
        playFiles: playFiles(play),
      },
      role,
    );
  }

  /** All hosts of a group. Empty for an unknown group. */
  group(name: string, warn?: CodedWarn): readonly HostView[] {
    const { groups } = this.#inventory;
    if (warn && !groups.has(name)) {
      const advice = didYouMean(String(name), groups.keys());
      warn(`the inventory has no group "${name}"${advice ? ` (${advice})` : ''}`, 'unknown-group');
    }
    return this.named(groups.get(name) ?? []);
  }

  named(names: readonly string[]): readonly HostView[] {
    return names.flatMap((name) => findHost(name, this.#inventory) ?? []).map((host) => this.of(host));
  }

  /** Where a host's variable is set. */
  place(host: string, variable: string, playbook: string): Place {
    const uses = this.#uses.get(host) ?? [];
    const former = uses.flatMap(({ schema }) => schema.properties[variable]?.formerly ?? []);
    const names = [variable, ...former];
    const written = (vars: object) => names.find((name) => Object.hasOwn(vars, name));
    const extraName = written(this.extra.vars);
    if (extraName !== undefined) return extraVarPlace(this.extra, extraName);
    if (uses.some((use) => use.given[variable] !== undefined)) return { file: playbook };
    const known = this.#inventory.hosts.get(host);
    return known?.place(written(known.vars) ?? variable) ?? {};
  }

  #setting(host: InventoryHost, of: RoleSettings<VarsSchema>, name: string): unknown {
    const known = this.#settings.get(of.vars)?.get(host.name) ?? this.#addSettings(host, of.vars);
    if (!known.values.has(name)) known.values.set(name, valueForCode(this.#read(host, of, name, known.uses)));
    return known.values.get(name);
  }

  #addSettings({ name }: InventoryHost, schema: VarsSchema): Settings {
    const uses = (this.#uses.get(name) ?? []).filter((use) => use.schema === schema);
    const settings = { uses, values: new Map() };
    this.#settings.getOrInsertComputed(schema, () => new Map()).set(name, settings);
    return settings;
  }

  #read(host: InventoryHost, of: RoleSettings<VarsSchema>, name: string, own: readonly RoleUse[]): unknown {
    if (host.vaultError) throw host.vaultError;
    const uses = this.#uses.get(host.name) ?? [];
    const use = own.findLast(({ given }) => given[name] !== undefined);
    const role = use ?? {
      ...of,
      schema: of.vars,
      given: {},
      tags: [],
      steps: [],
      validate: () => {},
      allow: own.flatMap(({ allow = [] }) => allow),
      selfContained: own.every(({ selfContained }) => selfContained),
    };
    const reader = use ?? own.at(-1) ?? role;
    const scope = this.scope(
      host,
      { roles: uses, varsFiles: this.#varsFiles.get(reader)?.get(host.name) },
      reader,
    );
    return roleVar(
      { role, host, extra: this.extra, scope },
      name,
      hostDefaults(of, this.#plain(host), this.context),
    );
  }
}
