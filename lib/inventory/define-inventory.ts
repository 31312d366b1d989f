import type { Secret } from '../util/secrets/secret.ts';

/** A value in an inventory that is written in TypeScript. Strings are literal: braces are no templates. */
export type GivenValue =
  | string
  | number
  | boolean
  | null
  | undefined
  | Secret
  | readonly GivenValue[]
  | { readonly [key: string]: GivenValue };

/** Variables by name. */
export type InventoryVars = Readonly<Record<string, GivenValue>>;

/** A group of an inventory, as in YAML. */
export interface InventoryGroup {
  /** By name, which can be a range such as `web[01:10]`: the host's variables, or null. */
  readonly hosts?: Readonly<Record<string, InventoryVars | null>> | undefined;
  readonly vars?: InventoryVars | undefined;
  /** By name: the groups in this group. Null refers to a group that is defined elsewhere. */
  readonly children?: Readonly<Record<string, InventoryGroup | null>> | undefined;
}

/** The same data as an inventory in YAML: groups by name. */
export type InventoryData = Readonly<Record<string, InventoryGroup | null>>;

/** Lists, functions, promises, maps and dates have one of these keys. */
type BuiltInKey = (typeof Symbol)['iterator' | 'hasInstance' | 'toStringTag' | 'toPrimitive'];

type RowValue = GivenValue | Row | readonly RowValue[];

/** Variables as a function accepts them. An interface has no index signature, so its values are checked only at run time. */
export type Row = { readonly [name: string]: RowValue } | (object & { readonly [K in BuiltInKey]?: never });

interface GivenGroup {
  readonly hosts?: Readonly<Record<string, Row | null>> | undefined;
  readonly vars?: Row | undefined;
  readonly children?: GivenData | undefined;
}

/** {@link InventoryData} as a function accepts it. */
export type GivenData = Readonly<Record<string, GivenGroup | null>>;

/** The data, or a function that returns it. */
export type GivenInventory = GivenData | (() => GivenData | Promise<GivenData>);

/** Options whose `inventory` also accepts such data. */
export type WithRows<T> = { [K in keyof T]: K extends 'inventory' ? T[K] | GivenInventory : T[K] };

/** What an inventory file in TypeScript exports: a function that is called once for each run. */
export type InventoryFunction = () => InventoryData | Promise<InventoryData>;

/**
 * Defines an inventory in TypeScript, for example from a cloud provider's API. It is the default export of a file that
 * `-i` names. `docs/guide/inventory.md` has an example.
 */
export function defineInventory(make: () => GivenData | Promise<GivenData>): InventoryFunction {
  return make as InventoryFunction;
}
