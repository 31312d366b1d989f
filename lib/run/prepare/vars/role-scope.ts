// The variables that templates see in a role or in the tasks of a play, with Ansible's precedence.
import type { Entry } from '../../../inventory/entry.ts';
import { factBook } from '../../../inventory/facts/book.ts';
import type { Inventory, InventoryHost, Vars } from '../../../inventory/inventory.ts';
import { varsOf } from '../../../inventory/vars/boolean-words.ts';
import { asRefusal, type Slot, settled, switching } from '../../../inventory/vars/evaluation.ts';
import type { ExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { overridden } from '../../../inventory/vars/merge.ts';
import { boundVars, isTemplate } from '../../../inventory/vars/templates.ts';
import type { HostView } from '../../../model/host-view.ts';
import type { RoleUse } from '../../../model/role.ts';
import type { RoleSource } from '../../../model/vars/role-source.ts';
import { withSecrets } from '../../../model/vars/values.ts';
import { PlayError } from '../../../util/errors.ts';
import { revealValue } from '../../../util/secrets/secret.ts';
import { type FileLayer, firstFile, roleFiles, type VarsFile } from './role-files.ts';

type Slots = ReadonlyMap<string, Slot>;

/** Variables of one precedence. A file that depends on the host is chosen when one of its variables is read. */
type Layer = Slots | { readonly file: FileLayer; readonly source: RoleSource };

/** A host in a play. */
export interface Surroundings {
  readonly host: InventoryHost;
  readonly view: HostView;
  readonly inventory: Inventory;
  readonly extra: ExtraVars;
  /** All roles of the play. */
  readonly roles: readonly RoleUse[];
}

const ofFiles = new WeakMap<VarsFile, Slots>();
const entries = new WeakMap<Slot, Entry>();

/**
 * Lowest first: the defaults of the play's roles, the inventory, the roles' files of variables, what the playbook gives to this
 * role, and `-e`. Nothing is computed until it is used.
 */
export class RoleScope {
  readonly #around: Surroundings;
  readonly #role: RoleUse | undefined;
  #made: { readonly slots: Slots; readonly vars: Vars } | undefined;

  /** @param role none for the tasks of the play */
  constructor(around: Surroundings, role?: RoleUse) {
    this.#around = around;
    this.#role = role;
  }

  get vars(): Vars {
    return this.#all().vars;
  }

  /** Where a role's file sets the value that counts; undefined if it comes from elsewhere. */
  entryOf(name: string): Entry | undefined {
    const slot = settled(this.#all().slots.get(name));
    return slot && entries.get(slot);
  }

  #all(): { readonly slots: Slots; readonly vars: Vars } {
    if (this.#made === undefined) {
      const slots = this.#merged(this.#layers());
      this.#made = { slots, vars: this.#bound(slots) };
    }
    return this.#made;
  }

  #layers(): readonly Layer[] {
    const { host, extra, roles } = this.#around;
    const role = this.#role;
    const own = role === undefined ? [] : [role];
    const all = [...roles.filter((each) => each !== role), ...own];
    // As with `include_vars`, the other files of a role count from that role on.
    const begun = role === undefined ? roles : [...roles.slice(0, Math.max(0, roles.indexOf(role))), role];
    const inventory = slotsOf(overridden(host, extra.vars));
    return [
      ...all.flatMap((each) => [this.#defaultsOf(each), ...fileLayers(each, 'defaults')]),
      inventory,
      ...all.flatMap((each) => fileLayers(each, 'vars').slice(0, 1)),
      ...begun.flatMap((each) => fileLayers(each, 'vars').slice(1)),
      ...own.map(givenTo),
      new Map([...inventory].filter(([name]) => Object.hasOwn(extra.vars, name))),
    ];
  }

  /** Those of the schema and of the function `defaults`. A variable that is set by a former name has that value. */
  #defaultsOf(role: RoleUse): Slots {
    const { host, view } = this.#around;
    const slots = new Map<string, Slot>();
    for (const [name, schema] of Object.entries(role.schema.properties)) {
      const former = schema.formerly?.find((each) => Object.hasOwn(host.vars, each));
      const slot = () => {
        if (former !== undefined) return Object.getOwnPropertyDescriptor(host.vars, former);
        const value = role.defaults?.(view)[name] ?? schema.default;
        return value === undefined ? undefined : slotOf(withSecrets(value, schema));
      };
      if (former === undefined && role.defaults === undefined && !('default' in schema)) continue;
      slots.set(name, switching(slot));
    }
    return slots;
  }

  #merged(layers: readonly Layer[]): Slots {
    const all = new Map<string, Slot>();
    for (const [index, layer] of layers.entries()) {
      if (!('file' in layer)) {
        for (const [name, slot] of layer) all.set(name, slot);
        continue;
      }
      // Its path can't use its own variables, or those of later files.
      const others = layers.filter((each, at) => at < index || !('file' in each));
      let chosen: Slots | undefined;
      for (const name of new Set(layer.file.candidates.flatMap((file) => [...file.entries.keys()]))) {
        const below = all.get(name);
        const slot = () => {
          chosen ??= this.#choose(layer.file, layer.source, others, name);
          return chosen.get(name) ?? below;
        };
        all.set(name, switching(slot));
      }
    }
    return all;
  }

  /** The variables of the file that this host gets. @param name the variable that needs them */
  #choose({ choice }: FileLayer, source: RoleSource, layers: readonly Layer[], name: string): Slots {
    const label = `path of a file of role ${source.name}`;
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

function fileLayers({ source }: RoleUse, kind: 'defaults' | 'vars'): readonly Layer[] {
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
  const slots = ofFiles.get(file) ?? slotsOf(varsOf(file.entries));
  ofFiles.set(file, slots);
  for (const [name, entry] of file.entries) entries.set(slots.get(name) ?? {}, entry);
  return slots;
}

function slotsOf(vars: Vars): Slots {
  return new Map(Object.entries(Object.getOwnPropertyDescriptors(vars)));
}

function slotOf(value: unknown): Slot {
  return { value, enumerable: true, configurable: true, writable: true };
}
