import { type Model, makeModel, makeVars, word } from '../model.ts';
import { chance, pick, type Random, some } from '../random.ts';
import { writeVars, writeYaml } from '../write-yaml.ts';
import type { Kind } from './kind.ts';

const SUFFIXES = ['', '.yml', '.yaml', '.json'];

/** `group_vars` and `host_vars` in a folder: files with each suffix, and folders of files. */
export function varsFolders(random: Random, { groups }: Model, folder: string): Record<string, string> {
  const names = [
    ...groups.map(({ name }) => `group_vars/${name}`),
    'group_vars/ungrouped',
    'group_vars/nobody',
  ];
  const hosts = ['web01', 'web02', 'db-a', 'solo', 'x.example.org', '10.0.0.9'];
  return Object.fromEntries(
    [...names, ...hosts.map((name) => `host_vars/${name}`)]
      .filter(() => chance(random, 0.3))
      .flatMap((name) => varsOf(random, `${folder}${name}`)),
  );
}

function varsOf(random: Random, path: string): (readonly [string, string])[] {
  if (chance(random, 0.7)) {
    // When several files fit, only the first suffix counts.
    return SUFFIXES.filter((suffix) => suffix === pick(random, SUFFIXES)).map((suffix) =>
      file(random, `${path}${suffix}`),
    );
  }
  const within = ['a.yml', 'b', 'c.json', '.hidden.yml', 'd.yml~', 'e.txt', 'deep/x.yml', 'dotted.d/x.yml'];
  return within.filter(() => chance(random, 0.4)).map((name) => file(random, `${path}/${name}`));
}

function file(random: Random, path: string): readonly [string, string] {
  const vars = makeVars(random, word);
  if (path.endsWith('.json')) return [path, JSON.stringify(vars)];
  return [path, chance(random, 0.1) ? '# nothing\n' : `---\n${writeVars(vars).join('\n')}\n`];
}

export const inventoryVars: Kind = {
  name: 'group_vars and host_vars next to the inventory',
  active: true,
  make: (random) => {
    const model = makeModel(random, word);
    return {
      files: {
        'hosts.yml': writeYaml(model, random),
        // One file that always applies.
        'group_vars/all.yml': `site: ${word(random)}\n`,
        ...varsFolders(random, model, ''),
      },
      sources: ['hosts.yml'],
    };
  },
};

export const playbookVars: Kind = {
  name: 'group_vars and host_vars next to the inventory and to the playbook',
  active: true,
  make: (random) => {
    const model = makeModel(random, word);
    return {
      files: {
        'inventory/hosts.yml': writeYaml(model, random),
        'inventory/group_vars/all.yml': `site: ${word(random)}\n`,
        ...varsFolders(random, model, 'inventory/'),
        ...varsFolders(random, model, 'play/'),
      },
      sources: ['inventory/hosts.yml'],
      playbookFolder: 'play',
    };
  },
};

export const mergedMaps: Kind = {
  name: 'maps with hash_behaviour = merge',
  active: true,
  make: (random) => {
    const leaf = () =>
      pick(random, [
        word(random),
        'no',
        `[${word(random)}]`,
        '"a {{ inventory_hostname }}"',
        '!unsafe "{{ x }}"',
      ]);
    const map = (depth = 0): string => {
      const entries = some(random, ['a', 'b', 'c'], 0.4).map((key) => `${key}: ${leaf()}`);
      return `{${[...entries, ...(depth < 2 && chance(random, 0.6) ? [`m: ${map(depth + 1)}`] : [])].join(', ')}}`;
    };
    const hosts = () => `web: {vars: ${map()}, hosts: {w1: ${map()}, w2: }}\n`;
    const files = ['group_vars/all', 'group_vars/web/a', 'group_vars/web/b', 'host_vars/w1'];
    return {
      files: {
        'a.yml': hosts(),
        'b.yml': hosts(),
        ...Object.fromEntries(files.map((name) => [name, map()])),
      },
      sources: ['a.yml', 'b.yml'],
      extraVars: some(random, [map(), map()], 0.4),
      hashBehaviour: 'merge',
      templated: true,
    };
  },
};
