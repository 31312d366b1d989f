// With a limit, most files of `host_vars` belong to hosts that the run never needs. Such a file is parsed on the first use
// of its host's variables, and that use throws the file's errors.
import type { InventoryHost, Unparsed } from './inventory.ts';

/** A host whose variables come from `parse`, which is called on their first use. */
export function lazyHost(
  { known, mentions }: Pick<Unparsed, 'known' | 'mentions'>,
  parse: () => InventoryHost,
): InventoryHost {
  let parsed: InventoryHost | undefined;
  const unparsed: Unparsed = { known, mentions };
  const whole = (): InventoryHost => {
    if (parsed === undefined) {
      parsed = parse();
      unparsed.afterParsing?.();
    }
    return parsed;
  };
  const host: InventoryHost = {
    ...known,
    get vars() {
      return whole().vars;
    },
    get unparsed() {
      return parsed ? undefined : unparsed;
    },
    place: (variable) => whole().place(variable),
    definitions: (variable) => whole().definitions(variable),
    textOf: (variable) => whole().textOf?.(variable),
    words: () => whole().words?.() ?? {},
    isDefault: (variable) => whole().isDefault?.(variable) === true,
  };
  // A copy has read `vars`, so it is parsed.
  return Object.defineProperty(host, 'unparsed', { enumerable: false });
}

/**
 * For checks of a whole inventory: the host without its unparsed files, unless they may set one of these variables.
 * Read only names and written values from it.
 */
export function knownPart(host: InventoryHost, ...names: readonly string[]): InventoryHost {
  const { unparsed } = host;
  return unparsed === undefined || names.some(unparsed.mentions) ? host : unparsed.known;
}

/** Whether a host has a variable. */
export function hasVariable(host: InventoryHost, name: string): boolean {
  return Object.hasOwn(knownPart(host, name).vars, name);
}

/** Converts a host without parsing its files. */
export function mapHost(host: InventoryHost, convert: (host: InventoryHost) => InventoryHost): InventoryHost {
  const { unparsed } = host;
  if (unparsed === undefined) return convert(host);
  return lazyHost({ ...unparsed, known: convert(unparsed.known) }, () => convert(host));
}
