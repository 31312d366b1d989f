// The variables that templates see in a role or in the tasks of a play, with Ansible's precedence.

import { factBook } from '../inventory/facts/book.ts';
import type { Entry, Inventory, InventoryHost, Vars } from '../inventory/inventory.ts';
import { varsOf } from '../inventory/vars/boolean-words.ts';
import { asRefusal, type Slot, settled, switching } from '../inventory/vars/evaluation.ts';
import type { ExtraVars } from '../inventory/vars/extra-vars.ts';
import { mergeMaps, overridden } from '../inventory/vars/merge.ts';
import { boundVars, isTemplate, writtenVar } from '../inventory/vars/templates.ts';
import { type DefaultsContext, type HostView, hostDefaults } from '../model/host-view.ts';
import type { RoleUse } from '../model/role.ts';
import type { RoleSource } from '../model/role-source.ts';
import { watchAbsentReads } from '../util/absent-reads.ts';
import { PlayError } from '../util/errors.ts';
import { isMap } from '../util/is-map.ts';
import { revealValue } from '../util/secrets/secret.ts';
import { withUnsetSecrets } from '../validation/schema/unset-secret.ts';
import { withSecrets } from '../validation/schema/values.ts';
import { externalDefinitions, isSetByTask, reportUnseen } from './external-vars.ts';
import { allFiles, type FileLayer, firstFile, readFile, roleFiles, type VarsFile } from './role-files.ts';

type Slots = ReadonlyMap<string, Slot>;

/** Variables of one precedence. A file that depends on the host is chosen when one of its variables is read. */
type Layer = Slots | { readonly file: FileLayer; readonly source: RoleSource };

/** A host in a play. */
export interface Surroundings {
  readonly host: InventoryHost;
  readonly view: HostView;
  readonly context: DefaultsContext;
  readonly inventory: Inventory;
  readonly extra: ExtraVars;
  /** All roles of the play. */
  readonly roles: readonly RoleUse[];
  /** The external roles that earlier plays have for the host. */
  readonly earlier: readonly RoleUse[];
  readonly playFiles?: RoleSource | undefined;
}

const ofFiles = new WeakMap<VarsFile, Slots>();
const entries = new WeakMap<Slot, Entry>();
const externalRoles = new WeakMap<readonly RoleUse[], readonly RoleUse[]>();
const mergedSlots = new WeakSet<Slot>();

/**
 * Lowest first: the defaults of the play's roles, the inventory, the play's and the roles' files of variables, what the playbook gives to this
 * role, and `-e`. Nothing is computed until it is used.
 */
export class RoleScope {
  /** Whether the play's `varsFiles` or an external role may set variables. */
  readonly hasPlayFiles: boolean;
  readonly #around: Surroundings;
  readonly #role: RoleUse | undefined;
  readonly #external: readonly RoleUse[];
  #overridden: ReadonlySet<string> | undefined;
  #made: { readonly slots: Slots; readonly vars: Vars } | undefined;

  /** @param role none for the tasks of the play */
  constructor(around: Surroundings, role?: RoleUse) {
    this.#around = around;
    this.#role = role;
    this.#external = externalRoles.get(around.roles) ?? around.roles.filter(({ foreign }) => foreign);
    externalRoles.set(around.roles, this.#external);
    this.hasPlayFiles = around.playFiles !== undefined || this.#external.length > 0;
  }

  get vars(): Vars {
    return this.#all().vars;
  }

  /** Where a role's file sets the value that counts; undefined if it comes from elsewhere. */
  entryOf(name: string): Entry | undefined {
    const slot = settled(this.#all().slots.get(name));
    return slot && entries.get(slot);
  }

  /** Whether the value that counts comes from the play's `varsFiles`. */
  isFromPlayFiles(name: string): boolean {
    if (this.#around.playFiles === undefined) return false;
    return allFiles(this.#around.playFiles).some(
      (file) => file.entries.has(name) && file.entries.get(name)?.place === this.entryOf(name)?.place,
    );
  }

  /** Whether the value that counts comes from an external role. @param hasDefault a play's default overrides that of a role */
  isFromExternalRole(name: string, hasDefault: boolean): boolean {
    return this.#external
      .flatMap((role) => this.#visibleFiles(role))
      .some(
        ({ kind, file, names }) =>
          names.includes(name) && (kind === 'vars' || !hasDefault) && this.entryOf(name)?.place.file === file,
      );
  }

  /** Lets these variables report the reads of what only an external role defines. */
  watched<T extends object>(vars: T): T {
    const { inventory } = this.#around;
    const roles = this.#watchedRoles();
    if (roles)
      watchAbsentReads(vars, (name, isOfHost) => {
        if (!isOfHost && this.#all().slots.has(name)) return;
        const all = isOfHost
          ? []
          : roles.flatMap((use) => externalDefinitions(use, inventory.playbookFolder));
        reportUnseen(name, [...all.filter((each) => !isSetByTask(each)), ...this.#setByTasks(roles)]);
      });
    return vars;
  }

  /** The play's external roles; undefined if no read can raise the rule. */
  #watchedRoles(): readonly RoleUse[] | undefined {
    const roles = this.#external.filter((use) => !use.allow?.includes('unseen-variable'));
    const isExempt = this.#role?.selfContained || this.#role?.allow?.includes('unseen-variable');
    return roles.length + this.#around.earlier.length > 0 && !isExempt ? roles : undefined;
  }

  /** The inventory's variables that an earlier task replaces. A read reports that. */
  #replacedByTasks(inventory: Slots): Slots {
    const roles = this.#watchedRoles();
    const replacing = roles ? this.#setByTasks(roles).filter(({ overrides }) => overrides) : [];
    const reporting = (name: string) =>
      switching(() => {
        reportUnseen(name, replacing);
        return inventory.get(name);
      });
    const names = replacing.flatMap((each) => each.names).filter((name) => inventory.has(name));
    return new Map(names.map((name) => [name, reporting(name)]));
  }

  /** What the tasks of earlier plays, and of those of these roles that precede this one, may have set. */
  #setByTasks(among = this.#around.roles): ReturnType<typeof externalDefinitions> {
    const { roles, earlier, inventory } = this.#around;
    const at = this.#role ? roles.indexOf(this.#role) : -1;
    const before = [...earlier, ...among.filter((use) => at < 0 || roles.indexOf(use) < at)];
    return before.flatMap((use) => externalDefinitions(use, inventory.playbookFolder)).filter(isSetByTask);
  }

  /** Whether `hash_behaviour = merge` has combined the maps of several layers. */
  isMerged(name: string): boolean {
    return (
      this.#around.host.hashBehaviour === 'merge' &&
      mergedSlots.has(settled(this.#all().slots.get(name)) ?? {})
    );
  }

  /** @throws PlayError `input` if one of the play's files for this host is missing or invalid, unless its path needs facts */
  requirePlayFiles(): void {
    const layers = this.#layers();
    for (const [index, layer] of layers.entries())
      if ('file' in layer && layer.source.kind === 'play')
        factBook().attempt(() =>
          this.#choose(layer.file, layer.source, visibleToPath(layers, index), 'varsFiles'),
        );
  }

  #all(): { readonly slots: Slots; readonly vars: Vars } {
    if (this.#made === undefined) {
      const slots = this.#merged(this.#layers());
      this.#made = { slots, vars: this.watched(this.#bound(slots)) };
    }
    return this.#made;
  }

  #layers(): readonly Layer[] {
    const { host, extra, roles, playFiles } = this.#around;
    const role = this.#role;
    const own = role === undefined ? [] : [role];
    const all = [...roles.filter((each) => each !== role), ...own];
    // As with `include_vars`, the other files of a role count from that role on.
    const begun = role === undefined ? roles : [...roles.slice(0, Math.max(0, roles.indexOf(role))), role];
    const inventory = slotsOf(overridden(host, extra.vars));
    return [
      ...all.flatMap((each) => [
        this.#defaultsOf(each),
        ...fileLayers(each, 'defaults'),
        ...this.#externalLayers(each, 'defaults'),
      ]),
      inventory,
      this.#replacedByTasks(inventory),
      ...fileLayers({ source: playFiles }, 'vars'),
      ...all.flatMap((each) => [
        ...fileLayers(each, 'vars').slice(0, 1),
        ...this.#externalLayers(each, 'vars'),
      ]),
      ...begun.flatMap((each) => fileLayers(each, 'vars').slice(1)),
      ...own.map(givenTo),
      host.hashBehaviour === 'merge'
        ? slotsOf(extra.vars)
        : new Map([...inventory].filter(([name]) => Object.hasOwn(extra.vars, name))),
    ];
  }

  #visibleFiles(role: RoleUse): ReturnType<typeof externalDefinitions> {
    if (!role.foreign || this.#role?.selfContained) return [];
    this.#overridden ??= new Set(this.#setByTasks().flatMap(({ names }) => names));
    return externalDefinitions(role, this.#around.inventory.playbookFolder)
      .filter((each) => !isSetByTask(each))
      .map((each) => ({ ...each, names: each.names.filter((name) => !this.#overridden?.has(name)) }));
  }

  /** A file is parsed only if one of its variables is read, because it may use YAML that only Ansible accepts. */
  #externalLayers(role: RoleUse, kind: 'defaults' | 'vars'): readonly Layer[] {
    const files = this.#visibleFiles(role).filter((each) => each.kind === kind);
    const slot = (file: string, name: string) =>
      switching(() => slotsOfFile(readFile(file, 'play')).get(name));
    return files.map(({ file, names }) => new Map(names.map((name) => [name, slot(file, name)])));
  }

  /** Those of the schema and of the function `defaults`. A variable that is set by a former name has that value. */
  #defaultsOf(role: RoleUse): Slots {
    const { host, view, context } = this.#around;
    const slots = new Map<string, Slot>();
    for (const [name, schema] of Object.entries(role.schema.properties)) {
      const former = schema.formerly?.find((each) => Object.hasOwn(host.vars, each));
      const slot = () => {
        if (former !== undefined) return Object.getOwnPropertyDescriptor(host.vars, former);
        const value = hostDefaults(role, view, context)?.[name] ?? schema.default;
        return value === undefined
          ? undefined
          : slotOf(withUnsetSecrets(withSecrets(value, schema), name, role));
      };
      if (former === undefined && role.defaults === undefined && !('default' in schema)) continue;
      slots.set(name, switching(slot));
    }
    return slots;
  }

  #merged(layers: readonly Layer[]): Slots {
    const all = new Map<string, Slot>();
    const isMerging = this.#around.host.hashBehaviour === 'merge';
    const over = (name: string, below: Slot | undefined, slot: Slot) =>
      isMerging && below ? merging(name, below, slot) : slot;
    for (const [index, layer] of layers.entries()) {
      if (!('file' in layer)) {
        for (const [name, slot] of layer) all.set(name, over(name, all.get(name), slot));
        continue;
      }
      const others = visibleToPath(layers, index);
      let chosen: Slots | undefined;
      for (const name of new Set(layer.file.candidates.flatMap((file) => [...file.entries.keys()]))) {
        const below = all.get(name);
        const slot = () => {
          chosen ??= this.#choose(layer.file, layer.source, others, name);
          const own = chosen.get(name);
          return own ? over(name, below, own) : below;
        };
        all.set(name, switching(slot));
      }
    }
    return all;
  }

  /** The variables of the file that this host gets. @param name the variable that needs them */
  #choose({ choice }: FileLayer, source: RoleSource, layers: readonly Layer[], name: string): Slots {
    const label = `path of a file of ${source.kind ?? 'role'} ${source.name}`;
    const slots = this.#merged(layers);
    const evaluated = (path: string | false) => {
      if (path === false || !isTemplate(path)) return path;
      const own = slotsOf(varsOf(new Map([[label, { value: path, template: source.place }]])));
      return String(revealValue(this.#bound(new Map([...slots, ...own]))[label]));
    };
    const { value = [], missing } = factBook().attempt(() => choice.map(evaluated));
    if (missing) return factBook().miss(missing, name).fail();
    try {
      return slotsOfFile(firstFile(value, source));
    } catch (thrown) {
      throw thrown instanceof PlayError ? asRefusal(thrown.at({ host: this.#around.host.name })) : thrown;
    }
  }

  #bound(slots: Slots): Vars {
    const { host, inventory } = this.#around;
    const source = this.#role?.source;
    return boundVars(slots, { host, inventory, ...(source?.files && { folders: [source.folder] }) });
  }
}

/** The path of a file can't use the variables of that file or of later files. */
function visibleToPath(layers: readonly Layer[], index: number): readonly Layer[] {
  return layers.filter((each, at) => at < index || !('file' in each));
}

/** For `hash_behaviour = merge`: the upper definition, merged into the lower definition if both are maps. */
function merging(name: string, lower: Slot, upper: Slot): Slot {
  const written = (slot: Slot = {}) => writtenVar(Object.defineProperty({}, name, slot), name);
  return switching(() => {
    const top = settled(upper);
    if (top === undefined) return lower;
    const later = written(top);
    const both = isMap(later.value) ? mergeMaps(written(settled(lower)), later) : later;
    if (both === later) return top;
    const slot = Object.getOwnPropertyDescriptor(varsOf(new Map([[name, both]])), name) ?? {};
    const entry = entries.get(top);
    if (entry) entries.set(slot, Object.assign({}, entry, both));
    mergedSlots.add(slot);
    return slot;
  });
}

function fileLayers(
  { source }: { readonly source?: RoleSource | undefined },
  kind: 'defaults' | 'vars',
): readonly Layer[] {
  if (source === undefined) return [];
  return roleFiles(source)[kind].map((file) =>
    file.isByHost ? { file, source } : slotsOfFile(file.candidates[0]),
  );
}

/** What the playbook gives to a role, and the variables by which Ansible describes it. */
function givenTo({ kind, name, given, schema, source }: RoleUse): Slots {
  const about = { role_name: name, ansible_role_name: name, role_path: source?.folder };
  const values = Object.entries({ ...(kind !== 'play' && about), ...Object(withSecrets(given, schema)) });
  return new Map(values.flatMap(([key, value]) => (value === undefined ? [] : [[key, slotOf(value)]])));
}

function slotsOfFile(file: VarsFile | undefined): Slots {
  if (file === undefined) return new Map();
  const slots = ofFiles.getOrInsertComputed(file, () => slotsOf(varsOf(file.entries)));
  for (const [name, entry] of file.entries) entries.set(slots.get(name) ?? {}, entry);
  return slots;
}

function slotsOf(vars: Vars): Slots {
  return new Map(Object.entries(Object.getOwnPropertyDescriptors(vars)));
}

function slotOf(value: unknown): Slot {
  return { value, enumerable: true, configurable: true, writable: true };
}
