import { BACKEND } from '../../domain/haproxy/names.ts';
import type { Section } from '../../domain/haproxy/parse.ts';
import { HIDDEN } from './shown.ts';

/** The names of sections that haproxy-build writes itself. */
const TAKEN: ReadonlySet<string> = new Set([BACKEND, 'monitor', 'health', 'metrics', 'stats']);

/**
 * Sections for other purposes, as the text of haproxy_extra_config. Each is preceded by its `defaults`. Those with hidden
 * lines, or with a name that haproxy-build uses, are in `rest`.
 */
export function extraConfig(sections: readonly Section[]) {
  const others = sections.filter(({ kind }) => kind !== 'global' && kind !== 'defaults');
  const isComplete = ({ lines }: Section) => lines.every((line) => !line.includes(HIDDEN));
  const copied = others.filter(
    (each) => isComplete(each) && (!each.defaults || isComplete(each.defaults)) && !TAKEN.has(each.name),
  );
  const text: string[] = [];
  let defaults: Section | undefined;
  for (const section of copied) {
    if (section.defaults !== undefined && section.defaults !== defaults) text.push(written(section.defaults));
    defaults = section.defaults;
    text.push(written(section));
  }
  return {
    text: text.length === 0 ? undefined : text.join('\n'),
    rest: others
      .filter((each) => !copied.includes(each))
      .map(({ title, name }) =>
        TAKEN.has(name)
          ? `${title}: the whole section, because ts-play uses this name`
          : `${title}: the whole section, because it may contain secrets`,
      ),
  };
}

function written({ title, lines }: Section): string {
  return [title, ...lines.map((line) => `    ${line}`)].join('\n');
}
