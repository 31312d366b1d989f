// The released form of resources. Only this file knows how the two correspond.
import { nameOf, type Resource } from './resource.ts';

/** The older form of resources: by `KIND ID`, the whole wanted state in one word. */
export type Claims = Readonly<Record<string, string>>;

/** The resources, with the words of these claims, and one more for each claim that has none. */
export function withClaims(resources: readonly Resource[], claims: Claims): readonly Resource[] {
  const own = resources.filter(({ isVague }) => !isVague);
  const names = new Set(own.map(nameOf));
  for (const name of Object.keys(claims)) if (!names.has(name)) own.push(vague(name, claims[name] ?? ''));
  return own.map((each) => {
    const name = nameOf(each);
    return { ...each, claim: claims[name], ...(`secret ${name}` in claims && { isSecret: true }) };
  });
}

function vague(name: string, word: string): Resource {
  const [, kind = name, id = ''] = /^(secret file|file(?= \/)|(?!file )\S+) (.*)/s.exec(name) ?? [];
  const state = { exists: word !== 'absent' };
  return { kind, id, state, isVague: true, ...(kind === 'secret file' && { isSecret: true }) };
}

/** The claims that stand for these resources. */
export function claimsOf(resources: readonly Resource[]): Claims {
  return Object.fromEntries(
    resources.flatMap((each) => (each.claim === undefined ? [] : [[nameOf(each), each.claim]])),
  );
}
