import { extname } from 'node:path';
import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { isVaultText } from '../../vault/envelope.ts';
import type { Draft } from '../draft.ts';
import { readIni } from '../ini/ini.ts';
import { combineMistakes } from '../mistakes.ts';
import { readGroups } from '../yaml/read-groups.ts';
import { misplacedSecrets, structureMistakes } from '../yaml/structure.ts';
import { readYaml, type YamlFile } from '../yaml/yaml-file.ts';
import { refuseCarriageReturns, refuseFence } from './pasted-text.ts';
import { hostVarsIn, readScriptGroups } from './script-groups.ts';

/** What was read from one file, one script or one list of hosts. */
export interface Part {
  readonly kind: 'YAML' | 'INI' | 'script' | 'module' | 'data' | 'hosts';
  readonly file: string;
  /** It contains nothing but comments. */
  readonly isEmpty: boolean;
  /** The file configures an inventory plugin, which has not run yet. With `usesFolders`, it reads `group_vars` and `host_vars`. */
  readonly plugin?: { readonly name: string; readonly place: Place; readonly usesFolders: boolean };
  /** Adds its groups and hosts to the draft. @throws PlayError with all mistakes */
  addTo(draft: Draft): void;
}

/** An inventory in YAML, JSON or INI; the content decides, whatever the suffix is. @throws PlayError `input` */
export function textPart(text: string, file: string): Part {
  if (extname(file) === '.toml') {
    throw inputError('inventories in TOML are not supported', {
      where: { file },
      next: `convert it: ansible-inventory -i ${file} --list --yaml --output hosts.yml`,
    });
  }
  if (isVaultText(text)) {
    throw inputError('the file is encrypted with Ansible Vault', {
      where: { file, line: 1, column: 1 },
      next: 'read the file with loadInventory, which decrypts it',
    });
  }
  if (!/^(?![^\S\n]*(?:[#;].*|---|\.\.\.)?[^\S\n]*$)/m.test(text)) {
    return { kind: 'YAML', file, isEmpty: true, addTo: () => {} };
  }
  if (isIni(text)) {
    refuseFence(text, file);
    const addTo = (draft: Draft) => {
      const mistakes = readIni(text, file, draft);
      if (mistakes.length > 0) refuseCarriageReturns(text, file);
      refuse(mistakes);
    };
    return { kind: 'INI', file, isEmpty: false, addTo };
  }
  const yaml = readYaml(text, file);
  const entries = yaml.entries(yaml.data);
  const plugin = entries.find(({ key, value }) => key === 'plugin' && typeof value === 'string');
  if (plugin !== undefined) {
    const name = String(plugin.value);
    const addTo = () => {
      throw inputError(`the inventory plugin ${name} needs its file`, {
        where: plugin.place,
        next: 'read the file with loadInventory, which calls ansible-inventory',
      });
    };
    const usesFolders = entries.some(({ key, value }) => key === 'use_vars_plugins' && value !== false);
    return {
      kind: 'script',
      file,
      isEmpty: false,
      addTo,
      plugin: { name, place: plugin.place, usesFolders },
    };
  }
  return entries.some(({ key }) => key === '_meta')
    ? scriptPart(yaml.data, yaml.mistakes, file)
    : dataPart('YAML', yaml, file);
}

/** The saved output of an inventory script or of `ansible-inventory --list`. */
function scriptPart(list: unknown, mistakes: readonly PlayError[], file: string): Part {
  const varsOf = hostVarsIn(list, { file });
  const addTo = (draft: Draft) =>
    refuse([...mistakes, ...readScriptGroups(list, (host) => varsOf?.get(host), { file }, draft)]);
  return { kind: 'script', file, isEmpty: false, addTo };
}

/** An inventory with the shape of YAML. */
export function dataPart(kind: 'YAML' | 'module' | 'data', yaml: YamlFile, file: string): Part {
  const isEmpty = yaml.data === undefined || yaml.data === null;
  return {
    kind,
    file,
    isEmpty,
    addTo: (draft) => {
      if (!isEmpty)
        refuse([
          ...yaml.mistakes,
          ...structureMistakes(yaml),
          ...misplacedSecrets(yaml),
          ...readGroups(yaml, draft),
        ]);
    },
  };
}

/** @throws PlayError with all mistakes, if there are any */
export function refuse(mistakes: readonly PlayError[]): void {
  if (mistakes.length > 0) throw combineMistakes(mistakes);
}

/**
 * Whether a text is an inventory in INI. A section decides. Without one, a YAML file has a line that ends its key with a
 * colon, and an INI file has none: there `name=value` comes before any colon.
 */
function isIni(text: string): boolean {
  // The usual YAML file is recognized without splitting it, because it may be huge.
  if (!/^[^\S\n]*\[/m.test(text) && /(?:^|\n) *[\w.-]+:(?:\s|$)/.test(text)) return false;
  const lines = text
    .split('\n')
    .filter((line) => /^\s*[^\s#;]/.test(line))
    .map((line) => line.replace(/\s#.*/, ''));
  const [first = ''] = lines;
  if (/^(?:---|%YAML|~$|\s*[{"'&!|>*?]|-\s)/.test(first)) return false;
  if (lines.some((line) => /^\[[^\],"'{]+\]\s*$|^\[[\w.:-]+\s*$/.test(line))) return true;
  // A list in YAML, or an IPv6 address with a port.
  if (/^\s*\[/.test(first)) return /^\[[\da-f:.]+\]:\d/i.test(first);
  return !lines.some((line) => /^[^=]*:(?:\s|$)/.test(line));
}
