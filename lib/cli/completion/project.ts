import { existsSync } from 'node:fs';
import type { Inventory } from '../../inventory/inventory.ts';
import type { LoadedPlaybook } from '../../load/load-playbook.ts';
import { openInventory } from '../../load/open-inventory.ts';
import { isRoleUse } from '../../model/role.ts';
import { settle } from '../../request/sources.ts';
import { EMPTY, loadGiven, playsOf } from '../project/plays.ts';
import { roleVarsOf } from '../project/role-vars.ts';
import { tagsOf } from './tags-of.ts';

/** The inventory that is used for suggestions if the command line has none yet. */
const USUAL = ['inventory.yml', 'inventory.yaml', 'hosts.yml'];
/** What the playbook and the inventory on a command line offer. They are read only if something is needed from them. */
export class TypedProject {
  readonly #given: readonly string[];
  readonly #playbookFile: string | undefined;

  constructor(playbook: string | undefined, inventory: readonly string[]) {
    this.#playbookFile = playbook;
    this.#given = inventory;
  }

  /** Names of hosts and groups. */
  async hosts(): Promise<readonly string[]> {
    const { groups, hosts } = await this.#inventory();
    return [...groups.keys(), ...hosts.keys()];
  }

  async playbook(): Promise<LoadedPlaybook | undefined> {
    if (this.#playbookFile === undefined) return undefined;
    return loadGiven(this.#playbookFile);
  }

  async roles(): Promise<readonly string[]> {
    const loaded = await this.playbook();
    if (loaded === undefined) return [];
    const plays = await playsOf(loaded, await this.#inventory());
    const uses = plays?.flatMap(({ roles = [] }) => roles).filter(isRoleUse);
    return (uses ?? (await roleVarsOf(loaded))).map(({ name }) => name);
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
    const ofRoles = (await roleVarsOf(loaded)).flatMap(({ vars }) => Object.keys(vars.properties));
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
