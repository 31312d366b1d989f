import type { InventoryHost } from '../inventory/inventory.ts';
import { inputError } from '../util/errors.ts';
import { didYouMean } from '../util/text/nearest.ts';
import type { ConnectionDefaults, ConnectionType, Route } from './definition.ts';
import { evaluateNames, NAMES } from './known-vars.ts';
import { longerWait, waitForRetries } from './login-wait.ts';
import { VarReader } from './var-reader.ts';

/** The connection types of a run, and the routes to its hosts. */
export class Connections {
  readonly #types = new Map<string, ConnectionType>();
  readonly #defaults: ConnectionDefaults;
  readonly #routes = new WeakMap<InventoryHost, Route>();

  /** @throws PlayError `input` for an item that is not a connection, or for two with the same name */
  constructor(types: readonly ConnectionType[], defaults: ConnectionDefaults = {}) {
    this.#defaults = defaults;
    for (const type of new Set(types)) {
      refuseMalformed(type);
      for (const name of type.names) {
        if (this.#types.has(name))
          throw inputError(`two connections have the name "${name}"`, {
            next: 'give your own connection another name',
          });
        this.#types.set(name, type);
      }
    }
  }

  /**
   * The route to a host. Reads the host's variables once, and contacts nothing.
   * @throws PlayError `input` with the place of an invalid variable
   */
  route(host: InventoryHost): Route {
    const known = this.#routes.get(host);
    if (known) return known;
    if (host.vaultError) throw host.vaultError;
    const { user, privateKeyFile, hostKeyChecking } = this.#defaults;
    const vars = new VarReader(host, {
      ansible_user: user,
      ansible_private_key_file: privateKeyFile,
      ansible_host_key_checking: hostKeyChecking,
    });
    const type = this.#typeOf(vars);
    const evaluated = evaluateNames(host, type.uses);
    const route = type.prepare(vars, this.#defaults);
    const retries = vars.whole(NAMES.retries, 0, 100_000);
    const complete: Route = {
      user: route.user,
      warnings: [...evaluated, ...(route.warnings ?? [])],
      open: (signal) => route.open(signal),
      loginWait: async () => longerWait(waitForRetries(retries), await route.loginWait?.()),
      unlock: async (ask) => route.unlock?.(ask),
    };
    this.#routes.set(host, complete);
    return complete;
  }

  #typeOf(vars: VarReader): ConnectionType {
    const name = vars.text(NAMES.connection) ?? 'ssh';
    const type = this.#types.get(name);
    if (type) return type;
    const known = [...new Set(this.#types.values())].map(({ names }) => names[0]);
    throw vars.wrong(
      'ansible_connection',
      `there is no connection "${name}"`,
      didYouMean(name, this.#types.keys()) ??
        `use ${known.slice(0, -1).join(', ')} or ${known.at(-1)}, or add your own connection to the playbook`,
    );
  }
}

/** Checks at run time what the type checker can't check in JavaScript. */
function refuseMalformed(type: unknown): void {
  const isType =
    typeof type === 'object' &&
    type !== null &&
    'names' in type &&
    Array.isArray(type.names) &&
    type.names.length > 0 &&
    type.names.every((name) => typeof name === 'string' && name !== '') &&
    'prepare' in type &&
    typeof type.prepare === 'function';
  if (!isType)
    throw inputError('the connections option of the playbook or run has an item that is not a connection', {
      next: "write defineConnection({ names: ['docker'], prepare: (vars) => ({ user: 'root', open }) })",
    });
}
