import { stat } from 'node:fs/promises';
import { extname } from 'node:path';
import { inputError, type PlayError } from '../util/errors.ts';
import { isRegularPath } from '../util/files/folders.ts';
import { interruptible, runSignal } from '../util/interrupt.ts';
import { isMap } from '../util/is-map.ts';
import { readAll } from '../util/mistakes.ts';
import { inNewScope } from '../util/run-scope.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { absolutePath, processPath } from '../util/working-directory.ts';
import { keepPasswords, useRunPasswords } from '../vault/current.ts';
import type { VaultOptions } from '../vault/identities.ts';
import type { AnsibleConfig } from './ansible-cfg/config.ts';
import { PLUGIN_WARNINGS } from './ansible-cfg/unsupported.ts';
import type { GivenData, GivenInventory, InventoryData, InventoryFunction } from './define-inventory.ts';
import type { HashBehaviour, Inventory } from './inventory.ts';
import { draftOf, inventoryOf } from './parts.ts';
import { dataPart, type Part, refuse, textPart } from './sources/formats.ts';
import { hostListPart, isHostList } from './sources/host-list.ts';
import { callInventory, callModule, type LoadModule } from './sources/module.ts';
import { plainFile, toData } from './sources/plain-data.ts';
import { readInput } from './sources/read-input.ts';
import { runScript } from './sources/script.ts';
import { readScriptGroups } from './sources/script-groups.ts';
import { findSource, type Source } from './sources/sources.ts';
import { keepLoadedValues, publicVars } from './vars/decrypted-strings.ts';
import { readFolders } from './vars/vars-folders.ts';
import { requireDecrypted } from './vars/vault-errors.ts';

/** How long an inventory script or function may take, in seconds. */
const SECONDS = 60;
/** How the settings of an inventory script begin, as in `ec2.ini`: with `name = value` where a host would be. */
const SETTINGS = /^\s*\[[^:\]]+\]\s+[\w.-]+ *=/;
const CODE = /\.[cm]?[jt]s$/;

/** The place of an inventory that has no file, in errors. */
const DATA = 'the data of the inventory';

/** A path, a list of hosts such as `web1,web2,`, the groups themselves, or a function that returns them. */
export type InventorySource = string | InventoryData | InventoryFunction;

/** How to load an inventory. */
export interface LoadOptions {
  /** The folder of the playbook: its `group_vars` and `host_vars` override those next to the inventory. */
  readonly playbookFolder?: string | undefined;
  /** Loads an inventory in TypeScript or JavaScript, and returns its default export. By default it is imported without a check of its types. */
  readonly loadModule?: LoadModule | undefined;
  /** How long an inventory script or function may take. Default 60. */
  readonly seconds?: number | undefined;
  /** With `merge`, a map is merged into an earlier map of the same variable. Default `replace`. */
  readonly hashBehaviour?: HashBehaviour | undefined;
  /** @internal What `ansible.cfg` says. */
  readonly ansible?: AnsibleConfig | undefined;
  /** @internal Whether a file of `host_vars` is parsed only when its host's variables are used. */
  readonly isLazy?: boolean | undefined;
  /** The vault passwords for this inventory, and for its runs unless they have their own. */
  readonly vault?: VaultOptions | undefined;
  /** Variables that are not secret, although they are encrypted or have a credential's name, as in the configuration setting `publicVars`. */
  readonly publicVars?: readonly string[] | undefined;
  /** Ends scripts and questions for passwords, and the wait for a function. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Reads an inventory from one or several sources; later ones override earlier ones. Each is a file in YAML, JSON or INI, an
 * executable script, a TypeScript file, the settings of an inventory plugin, a folder of those, or a list of hosts such as
 * `web1,web2,`. Files in `group_vars` and `host_vars` next to them are read, too. A host's `place()` of a variable it doesn't have is where the host was first named.
 * A source can also be data, or a function as for `defineInventory`: its strings are literal, and its secrets stay secrets.
 * @throws PlayError of kind `input` with file, line and column; further mistakes are in its `others`. `aborted` for the signal.
 */
export async function loadInventory(
  given: string | GivenInventory | readonly (string | GivenInventory)[],
  loadOptions: WithUndefined<LoadOptions> = {},
): Promise<Inventory> {
  const options = loadOptions as LoadOptions;
  const { vault, signal = runSignal() } = options;
  const sources = [given].flat() as readonly InventorySource[];
  if ((vault ?? options.signal ?? options.publicVars) === undefined) return readInventory(sources, options);
  return inNewScope(() =>
    interruptible(signal, async () => {
      for (const name of [options.publicVars ?? []].flat()) publicVars().add(name);
      if (vault) await useRunPasswords(vault);
      return readInventory(sources, options);
    }),
  );
}

async function readInventory(given: readonly InventorySource[], options: LoadOptions): Promise<Inventory> {
  const { ansible, hashBehaviour = ansible?.settings.hashBehaviour } = options;
  const found = await readAll(
    given.map(async (each) =>
      typeof each === 'string'
        ? findSource(isHostList(each) ? each : processPath(each), ansible?.ignoredSuffixes)
        : { data: each },
    ),
  );
  const reading = found.map((each) =>
    'data' in each ? readData(each.data, options) : readSource(each, options),
  );
  const sources = found.flatMap((each) => ('data' in each ? [] : each));
  const near = sources.flatMap(({ folder }) => folder ?? []);
  const parts = await withPlugins((await readAll(reading)).flat(), near, options);
  const draft = draftOf(parts);
  draft.warnings.push(...(ansible?.warnings ?? []));
  const folders = await readFolders(draft, near, options.playbookFolder, options.isLazy);
  const paths = sources.flatMap(({ given, files }) => (files === undefined ? [] : [given]));
  const isForAnsible =
    parts.every(({ kind }) => kind !== 'module' && kind !== 'data') && paths.every(isRegularPath);
  const inventory = inventoryOf(draft, {
    parts,
    sources: paths,
    ansibleSources: isForAnsible
      ? sources.map(({ given, files }) => (files ? absolutePath(given) : given))
      : [],
    folderPaths: [
      ...new Set(near.concat(options.playbookFolder ?? []).map((folder) => absolutePath(folder))),
    ],
    folders: { ...folders, defaults: ansible?.vars, hashBehaviour },
    pluginWarnings: ansible && Reflect.get(ansible, PLUGIN_WARNINGS),
  });
  const hosts = [...inventory.hosts.values()];
  if (hosts.every(({ vaultError }) => vaultError)) requireDecrypted(hosts);
  keepPasswords(inventory.groups);
  keepLoadedValues(inventory.groups);
  return inventory;
}

/**
 * Parses an inventory from a YAML, JSON or INI string. It also accepts data, as {@link loadInventory} does. `file` is
 * the name that errors show.
 */
export function parseInventory(text: string | GivenData, file: string): Inventory {
  const parts = [typeof text === 'string' ? textPart(text, file) : valuePart('data', text, file)];
  return inventoryOf(draftOf(parts), { parts, sources: [file], folders: { inventory: [], playbook: [] } });
}

async function withPlugins(
  parts: readonly Part[],
  folders: readonly string[],
  { seconds = SECONDS, playbookFolder }: LoadOptions,
): Promise<readonly Part[]> {
  if (parts.every(({ plugin }) => plugin === undefined)) return parts;
  const { runPlugins } = await import('./sources/plugin/plugins.ts');
  return runPlugins(parts, { folders, playbookFolder, seconds });
}

function readSource({ given, files }: Source, options: LoadOptions): Promise<readonly Part[]> {
  if (files === undefined) return Promise.resolve([hostListPart(given)]);
  return readAll(files.map((file) => readFile(file, file !== given, options)));
}

async function readData(source: unknown, { seconds = SECONDS }: LoadOptions): Promise<readonly Part[]> {
  if (typeof source === 'function')
    return [valuePart('data', await callInventory(() => source(), DATA, seconds), DATA)];
  if (isMap(source) && !(source instanceof Promise) && !(source['hosts'] instanceof Map))
    return [valuePart('data', source, DATA)];
  throw inputError(
    'a source of an inventory must be a path, a list of hosts, groups by name, or a function',
    {
      next: "as in loadInventory({ all: { hosts: { web1: null } } }); await a promise, and don't load an inventory twice",
    },
  );
}

async function readFile(
  file: string,
  isInFolder: boolean,
  { loadModule, seconds = SECONDS }: LoadOptions,
): Promise<Part> {
  const text = await readInput(file, 'inventory');
  if (isInFolder && extname(file) === '.ini' && SETTINGS.test(text.replaceAll(/^[#;].*/gm, ''))) {
    const warning = `${file} is ignored: it has settings, not hosts`;
    return { kind: 'INI', file, isEmpty: true, addTo: (draft) => void draft.warnings.push(warning) };
  }
  // A `#!` line alone doesn't prove that the file is a script: it is also a comment in YAML and INI.
  if (text.startsWith('#!') || text.includes('\0')) {
    if (((await stat(file)).mode & 0o111) !== 0) return scriptPart(file, seconds);
    if (text.startsWith('#!/') && !['.yml', '.yaml', '.json'].includes(extname(file))) {
      throw inputError('the inventory is a script, but it is not executable', {
        where: { file },
        next: `chmod +x ${file}`,
      });
    }
  }
  if (CODE.test(file)) return valuePart('module', await callModule(file, seconds, loadModule), file);
  return textPart(text, file);
}

async function scriptPart(file: string, seconds: number): Promise<Part> {
  const { list, varsOf, stderr } = await runScript(file, seconds);
  return {
    kind: 'script',
    file,
    isEmpty: false,
    addTo: (draft) => {
      if (stderr.trim() !== '') draft.warnings.push(`the inventory script ${file}: ${stderr.trim()}`);
      refuse(readScriptGroups(list, varsOf, { file }, draft));
    },
  };
}

function valuePart(kind: 'module' | 'data', value: unknown, file: string): Part {
  const mistakes: PlayError[] = [];
  const data = toData(value, { file }, mistakes);
  refuse(mistakes);
  return dataPart(kind, plainFile(data, { file }), file);
}
