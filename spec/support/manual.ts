import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

/** The paths of all pages, from the package's root. TypeDoc's output in docs/api is not part of the manual. */
export function manualPages(): readonly string[] {
  return readdirSync(join(packageRoot, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && !name.startsWith('api/'))
    .map((name) => `docs/${name}`);
}

/** A page in docs/, or only its sections with these headings of the second level. */
export function manual(page: string, ...headings: readonly string[]): string {
  const text = readFileSync(join(packageRoot, 'docs', page), 'utf8');
  if (headings.length === 0) return text;
  const sections = text.split(/^## /m);
  return headings
    .map(
      (heading) =>
        sections.find((section) => section.startsWith(`${heading}\n`)) ??
        assert.fail(`${page} has no section "${heading}"`),
    )
    .join('');
}

/** The roles whose README has an example and a table of steps. */
export const MAIN_ROLES = ['erlang-cookie', 'rabbit-join', 'ha-policy', 'haproxy-build', 'keepalived-build'];
