import { stat } from 'node:fs/promises';
import { extname } from 'node:path';
import { inputError, type PlayError } from '../util/errors.ts';
import { readAll } from '../util/mistakes.ts';
import { inNewScope } from '../util/run-scope.ts';
import { keepPasswords, useRunPasswords } from '../vault/current.ts';
import type { VaultOptions } from '../vault/identities.ts';
import type { AnsibleConfig } from './ansible-cfg/config.ts';
import type { HashBehaviour, Inventory } from './inventory.ts';
import { draftOf, inventoryOf } from './parts.ts';
import { dataPart, type Part, refuse, textPart } from './sources/formats.ts';
import { hostListPart } from './sources/host-list.ts';
import { callModule, type LoadModule } from './sources/module.ts';
import { plainFile, toData } from './sources/plain-data.ts';
import { readInput } from './sources/read-input.ts';
import { runScript } from './sources/script.ts';
import { readScriptGroups, scriptHosts } from './sources/script-groups.ts';
import { findSource, type Source } from './sources/sources.ts';
import { readFolders } from './vars/vars-folders.ts';

/** How long an inventory script or function may take, in seconds. */
const SECONDS = 60;
/** How the settings of an inventory script begin, as in `ec2.ini`: with `name = value` where a host would be. */
const SETTINGS = /^\s*\[[^:\]]+\]\s+[\w.-]+ *=/;
const CODE = /\.[cm]?[jt]s$/;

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
  /** The vault passwords for this inventory, and for its runs unless they have their own. */
  readonly vault?: VaultOptions | undefined;
}

/**
 * Reads an inventory from one or several sources; later ones override earlier ones. Each is a file in YAML, JSON or INI, an
 * executable script, a TypeScript file, a folder of those, or a list of hosts such as `web1,web2,`. Files in `group_vars` and
 * `host_vars` next to them are read, too. A host's `place()` of a variable it doesn't have is where the host was first named.
 * @throws PlayError of kind `input` with file, line and column; further mistakes are in its `others`.
 */
export async function loadInventory(
  given: string | readonly string[],
  options: LoadOptions = {},
): Promise<Inventory> {
  const { vault } = options;
  if (vault === undefined) return readInventory(given, options);
  return inNewScope(() => useRunPasswords(vault).then(() => readInventory(given, options)));
}

async function readInventory(given: string | readonly string[], options: LoadOptions): Promise<Inventory> {
  const { ansible, hashBehaviour = ansible?.settings.hashBehaviour } = options;
  const sources = await readAll([given].flat().map((each) => findSource(each, ansible?.ignoredSuffixes)));
  const parts = (await readAll(sources.map((source) => readSource(source, options)))).flat();
  const draft = draftOf(parts);
  draft.warnings.push(...(ansible?.warnings ?? []));
  const folders = await readFolders(
    draft,
    sources.flatMap(({ folder }) => folder ?? []),
    options.playbookFolder,
  );
  const paths = sources.flatMap(({ given, files }) => (files === undefined ? [] : [given]));
  const inventory = inventoryOf(draft, {
    parts,
    sources: paths,
    folders: { ...folders, defaults: ansible?.vars, hashBehaviour },
  });
  keepPasswords(inventory.groups);
  return inventory;
}

/** Reads an inventory in YAML, JSON or INI from a string; `file` is its name in errors. */
export function parseInventory(text: string, file: string): Inventory {
  const parts = [textPart(text, file)];
  return inventoryOf(draftOf(parts), { parts, sources: [file], folders: { inventory: [], playbook: [] } });
}

function readSource({ given, files }: Source, options: LoadOptions): Promise<readonly Part[]> {
  if (files === undefined) return Promise.resolve([hostListPart(given)]);
  return readAll(files.map((file) => readFile(file, file !== given, options)));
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
  return CODE.test(file) ? modulePart(file, seconds, loadModule) : textPart(text, file);
}

async function scriptPart(file: string, seconds: number): Promise<Part> {
  const { list, varsOf, stderr } = await runScript(file, seconds, scriptHosts);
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

async function modulePart(file: string, seconds: number, load: LoadModule | undefined): Promise<Part> {
  const mistakes: PlayError[] = [];
  const data = toData(await callModule(file, seconds, load), { file }, mistakes);
  refuse(mistakes);
  return dataPart('module', plainFile(data, { file }, false), file);
}
