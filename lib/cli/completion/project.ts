import { existsSync } from 'node:fs';
import type { Inventory } from '../../inventory/inventory.ts';
import { findPlaybook } from '../../load/find-playbook.ts';
import { type LoadedPlaybook, loadPlaybook } from '../../load/load-playbook.ts';
import { openInventory } from '../../load/open-inventory.ts';
import { isRoleUse } from '../../model/role.ts';
import { settle } from '../../request/sources.ts';
import { defaultCacheDir } from '../../run/options.ts';
import { tagsOf } from '../../run/prepare/steps/tags-of.ts';
import { EMPTY, playsOf } from '../project/plays.ts';
import { roleVarsOf } from '../project/role-vars.ts';
import type { Shipped } from '../shipped.ts';

/** The inventory that is used for suggestions if the command line has none yet. */
const USUAL = ['inventory.yml', 'inventory.yaml', 'hosts.yml'];
/** What the playbook and the inventory on a command line offer. They are read only if something is needed from them. */
export class TypedProject {
  readonly #given: readonly string[];
  readonly #playbookFile: string | undefined;
  readonly #shipped: Shipped;

  constructor(playbook: string | undefined, inventory: readonly string[], shipped: Shipped) {
    this.#playbookFile = playbook;
    this.#given = inventory;
    this.#shipped = shipped;
  }

  /** Names of hosts and groups. */
  async hosts(): Promise<readonly string[]> {
    const { groups, hosts } = await this.#inventory();
    return [...groups.keys(), ...hosts.keys()];
  }

  async playbook(): Promise<LoadedPlaybook | undefined> {
    if (this.#playbookFile === undefined) return undefined;
    return loadPlaybook(findPlaybook(this.#playbookFile), defaultCacheDir(), this.#shipped);
  }

  async roles(): Promise<readonly string[]> {
    const loaded = await this.playbook();
    if (loaded === undefined) return [];
    const plays = await playsOf(loaded, await this.#inventory());
    const uses = plays?.flatMap(({ roles = [] }) => roles).filter(isRoleUse);
    return (uses ?? (await roleVarsOf(loaded, this.#shipped))).map(({ name }) => name);
  }

  /** The tags that are known without contacting a host. */
  async tags(): Promise<readonly string[]> {
    const loaded = await this.playbook();
    if (loaded === undefined) return [];
    const inventory = await this.#inventory();
    return tagsOf({ plays: (await playsOf(loaded, inventory)) ?? [] }, inventory);
  }

  /** Names of the variables of roles, and of the playbook's parameters. */
  async variables(): Promise<readonly string[]> {
    const loaded = await this.playbook();
    if (loaded === undefined) return [];
    const { playbook } = loaded;
    const params = 'make' in playbook ? Object.keys(playbook.params.properties) : [];
    const ofRoles = (await roleVarsOf(loaded, this.#shipped)).flatMap(({ vars }) =>
      Object.keys(vars.properties),
    );
    return [...params, ...ofRoles];
  }

  async #inventory(): Promise<Inventory> {
    const { request } = await settle({ playbook: this.#playbookFile ?? '', inventory: this.#given });
    const { inventory = [] } = request;
    const usual = USUAL.filter((file) => existsSync(file)).slice(0, 1);
    const sources = inventory.length > 0 ? inventory : usual;
    return sources.length === 0 ? EMPTY : openInventory(sources, this.#playbookFile);
  }
}
