import { globRegex } from '../../../util/text/glob.ts';

/** Whether a name matches a pattern of OpenSSH. Only `*` and `?` are wildcards: `[host]:port` contains brackets. */
export function wildcardMatches(pattern: string, name: string): boolean {
  if (pattern === '*') return true;
  return /[*?]/.test(pattern) ? globRegex(pattern).test(name) : pattern === name;
}

/** Whether a name matches a list of patterns. A matching pattern with `!` excludes the name, wherever it is. */
export function listMatches(patterns: readonly string[], name: string): boolean {
  let matched = false;
  for (const pattern of patterns) {
    const negated = pattern.startsWith('!');
    if (!wildcardMatches(negated ? pattern.slice(1) : pattern, name)) continue;
    if (negated) return false;
    matched = true;
  }
  return matched;
}
