import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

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
