const FROM = /^([ \t]*)from[ \t]+([\w.]+)[ \t]+import[ \t]*(?:\(([^)]*)\)|(.*))/gm;
const IMPORT = /^([ \t]*)import[ \t]+(.*)/gm;

/** An import statement of Python. */
export interface Import {
  /** The absolute name of the module or package. */
  readonly name: string;
  /** What `from` takes of it. Each may be a module, too. */
  readonly members: readonly string[];
  /** Whether it is indented, as in `try`. */
  readonly isOptional: boolean;
}

/**
 * The imports of a file. A line in a string that looks like one counts too, which only makes a package larger.
 * @param parent the package against which relative names are resolved
 */
export function importsOf(source: string, parent: string): readonly Import[] {
  const code = source.replaceAll(/\\\r?\n/g, ' ').replaceAll(/#.*/g, '');
  const names = (list = '') => list.split(',').flatMap((each) => /[\w.]+/.exec(each)?.[0] ?? []);
  return [
    ...[...code.matchAll(FROM)].map(([, indent, name = '', enclosed, plain]) => ({
      name: absolute(name, parent),
      members: names(enclosed ?? plain),
      isOptional: indent !== '',
    })),
    ...[...code.matchAll(IMPORT)].flatMap(([, indent, list]) =>
      names(list).map((name) => ({ name, members: [], isOptional: indent !== '' })),
    ),
  ];
}

function absolute(name: string, parent: string): string {
  const rest = name.replace(/^\.+/, '');
  if (rest === name) return name;
  const parts = parent.split('.');
  return [...parts.slice(0, parts.length - (name.length - rest.length - 1)), rest].filter(Boolean).join('.');
}
