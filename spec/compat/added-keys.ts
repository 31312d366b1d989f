// Finds the keys that `ADDED_KEYS` must list, from the recorded API of the releases.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasesSince } from './releases.ts';
import { FIXTURES } from './site.ts';

/** The first release that rejected a misspelled key. */
const FIRST = 'b3a84e82';
/** The level of `strict` that `init` wrote, from the first release that has it. Earlier releases count as level 1. */
const LEVELS: Readonly<Record<string, number>> = { '76c2a492': 2, af848bc3: 3, '77a4931f': 4 };
/** The level that `init` writes today. */
const NEXT_LEVEL = 4;

/** The owners in `ADDED_KEYS`, by type. The other types that end with `Want` are named after their task type. */
const OWNERS: Readonly<Record<string, string>> = {
  AnsibleRoleOptions: 'ansibleRole',
  Block: 'block',
  CheckWant: 'requirement',
  Confirmed: 'confirmed',
  defineRole: 'role',
  Gate: 'gates',
  Handler: 'notify',
  HttpRequest: 'httpFact',
  Lock: 'lock',
  OperationDefinition: 'operation',
  Play: 'play',
  Playbook: 'playbook',
  Pruned: 'pruned',
  RoleOptions: 'playSteps',
  TaskOptions: 'options',
};

function ownerOf(type: string): string | undefined {
  if (type in OWNERS || !type.endsWith('Want')) return OWNERS[type];
  const name = type.slice(0, -'Want'.length).replace(/^./, (first) => first.toLowerCase());
  return name.replace(/(?<=^package)[A-Z]/, (first) => `-${first.toLowerCase()}`);
}

/** For each owner, the keys that it has gained since its first release. @param today the text of today's surface */
export function addedKeys(today: string): Record<string, Record<string, number>> {
  const known = new Map<string, Set<string>>();
  const added: Record<string, Record<string, number>> = {};
  let level = 1;
  for (const release of [...releasesSince(FIRST), undefined]) {
    level = release ? (LEVELS[release] ?? level) : NEXT_LEVEL;
    const text = release ? readFileSync(join(FIXTURES, release, 'api.txt'), 'utf8') : today;
    for (const [, type = '', words = ''] of text.matchAll(/^type ts-play(?:\/ansible)? (\w+):(.*)$/gm)) {
      const owner = ownerOf(type);
      if (owner === undefined) continue;
      const keys = words.split(',').flatMap((word) => /^(?:\(1\))?(\w+)\??$/.exec(word)?.[1] ?? []);
      const before = known.get(owner) ?? new Set(keys);
      for (const key of keys) if (!before.has(key)) added[owner] = { ...added[owner], [key]: level };
      known.set(owner, new Set([...before, ...keys]));
    }
  }
  return added;
}
