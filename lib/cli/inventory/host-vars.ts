import type { Inventory, InventoryHost } from '../../inventory/inventory.ts';
import {
  recordCredentials,
  withCredentialSecrets,
  withMaskedCredentials,
} from '../../inventory/vars/credentials.ts';
import { extraVarPlace, withExtraVars } from '../../inventory/vars/extra-vars.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import type { Sources } from '../../job/open.ts';
import { findOrigin } from '../../util/secrets/plain-values.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { withSecrets } from '../../validation/schema/values.ts';
import type { VarSchema } from '../project/role-vars.ts';
import type { SetValue } from './explain.ts';
import { noPlaybookValues, type PlaybookValues } from './playbook-values.ts';

/** Connection variables whose value nobody should see. */
const PASSWORD = /^ansible_\w*pass(?:word|phrase)?$/;

/** The variables of hosts, as `ts-play inventory` shows them: templates as written, secrets as `***`. */
export class HostVars {
  readonly #sources: Sources;
  readonly #schemas: ReadonlyMap<string, VarSchema>;
  readonly #playbook: PlaybookValues;
  /** With the variables of `-e`. */
  readonly #complete: Inventory;

  /** @param schemas of the variables of roles: they tell which values are secret */
  constructor(
    sources: Sources,
    schemas: ReadonlyMap<string, VarSchema>,
    playbook: PlaybookValues = noPlaybookValues,
  ) {
    this.#sources = sources;
    this.#schemas = schemas;
    this.#playbook = playbook;
    this.#complete = withExtraVars(sources.inventory, sources.extra.vars);
  }

  /** The names of all variables of a host. */
  names({ name, vars }: InventoryHost): readonly string[] {
    const ofRoles = [this.#playbook.defaults(name), this.#playbook.given(name)];
    return [
      ...new Set([
        ...ofRoles.flatMap((values) => [...values.keys()]),
        ...Object.keys(vars),
        ...Object.keys(this.#sources.extra.vars),
      ]),
    ];
  }

  /** All places that set a variable, in order of precedence: the last one counts. */
  values(host: InventoryHost, name: string): readonly SetValue[] {
    if (host.vaultError) throw host.vaultError;
    const lowest = this.#playbook.defaults(host.name).get(name);
    const given = this.#playbook.given(host.name).get(name);
    const found = [
      ...(lowest === undefined ? [] : [lowest]),
      ...host.definitions(name),
      ...(given === undefined ? [] : [given]),
      ...this.#ofCommandLine(host, name),
    ];
    return found.map((each) => ({ ...each, value: this.hidden(name, each.value) }));
  }

  /** The value of a variable, with its templates evaluated. @throws PlayError `input` if that is not possible */
  evaluated(host: InventoryHost, name: string): unknown {
    const vars = this.#playbook.seen?.(host.name) ?? this.#complete.hosts.get(host.name)?.vars ?? {};
    // The result may contain the credential of any other variable.
    for (const other of Object.keys(vars)) recordCredentials(other, writtenVar(vars, other).value);
    return this.hidden(name, withCredentialSecrets(name, vars[name]));
  }

  /** All variables of a host, with the values that count. As in Ansible, the defaults of `ansible.cfg` are left out. */
  all(host: InventoryHost): Readonly<Record<string, unknown>> {
    if (host.vaultError) throw host.vaultError;
    const complete = this.#complete.hosts.get(host.name) ?? host;
    const given = this.#playbook.given(host.name);
    const shown = (name: string) =>
      host.hashBehaviour === 'merge' && Object.hasOwn(complete.vars, name) && !given.has(name)
        ? this.hidden(name, writtenVar(complete.vars, name).value)
        : this.values(host, name).at(-1)?.value;
    const names = this.names(host).filter((name) => !complete.isDefault?.(name));
    return Object.fromEntries(names.map((name) => [name, shown(name)]));
  }

  /** A value of a variable, with `***` instead of secrets. */
  hidden(name: string, value: unknown): unknown {
    if (
      value instanceof Secret ||
      PASSWORD.test(name) ||
      (typeof value === 'number' && findOrigin(String(value)))
    )
      return '***';
    const schema = this.#schemas.get(name);
    return withMaskedCredentials(name, schema === undefined ? value : withSecrets(value, schema));
  }

  #ofCommandLine(host: InventoryHost, name: string): readonly SetValue[] {
    const { extra } = this.#sources;
    if (!Object.hasOwn(extra.vars, name)) return [];
    const written = extra.flags?.has(name) ? undefined : extra.definitions?.get(name);
    if (written !== undefined) return written.map((each) => ({ ...each, from: 'the command line' }));
    const value = this.#complete.hosts.get(host.name)?.vars[name];
    return [{ value, place: extraVarPlace(extra, name), from: 'the command line' }];
  }
}
