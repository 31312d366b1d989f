// The types of a role's variables, from its schema, its defaults and what `ts-play types` has written.
import type { Value, Vars } from '../inventory/inventory.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type { GivenVars, VarsOf, VarsSchema } from '../validation/schema/schema.ts';

declare global {
  /** By the name of a role, the variables in its files. `ts-play types` adds them. */
  interface TsPlayRoles {}
  /** The variables of the inventory, and Ansible's facts. `ts-play types` adds them. */
  interface TsPlayVars {}
}

/** All variables of a host. Those that `ts-play types` has seen have their types. */
export type HostVars = Vars & TsPlayVars;

/**
 * The schema of a role whose variables have the type `V`. Its tasks see `Seen`. The variables in `Inferred` have no schema of their
 * own. `Given` has the values that a playbook may set for the others. The keys with `~` exist only as types.
 */
export interface SchemaOf<V, Seen = V, Inferred = never, Given = unknown> {
  readonly type: 'object';
  readonly properties: {
    readonly [K in keyof V]-?: { readonly '~type': V[K]; readonly default: unknown } & (K extends Inferred
      ? { readonly '~given'?: Open<V[K]> }
      : K extends keyof Given
        ? { readonly '~given'?: Given[K] }
        : unknown);
  };
  readonly '~type': Seen;
}

/** The schema of a role without one. It sees the inventory. */
export interface NoSchema {
  readonly type: 'object';
  readonly properties: Record<never, never>;
  readonly additionalProperties: false;
  readonly '~type': TsPlayVars;
}

/** Makes errors and editors show the keys, instead of the types that they come from. */
type Flat<T> = { readonly [K in keyof T]: T[K] } & {};

/** The type of all values that are like a default. */
type Like<T> = [T] extends [null | undefined]
  ? Value | T
  : T extends Secret
    ? T
    : T extends readonly (infer I)[]
      ? readonly Like<I>[]
      : T extends object
        ? [keyof T] extends [never]
          ? Vars
          : { readonly [K in keyof T]: undefined extends T[K] ? T[K] : Like<T[K]> }
        : T;

/** The values that may replace a default: a map may lack keys, and have others. */
type Open<T> = [Value] extends [T]
  ? T
  : T extends Secret
    ? Secret | string
    : T extends readonly (infer I)[]
      ? readonly Open<I>[]
      : T extends object
        ? { readonly [K in keyof T]?: Open<T[K]> } & Readonly<Record<string, unknown>>
        : T;

type IsFiles<D, F> = [F] extends [never]
  ? [D] extends [never]
    ? false
    : [D] extends [string | readonly unknown[]]
      ? true
      : false
  : true;

type IsInline<D> = [D] extends [undefined | string | readonly unknown[] | ((...args: never) => unknown)]
  ? false
  : true;

type Inline<D> = IsInline<D> extends true ? { readonly [K in keyof D]: Like<D[K]> } : unknown;

type OfFiles<N> = N extends keyof TsPlayRoles ? TsPlayRoles[N] : Vars;

/** A schema says more than a default. */
type Both<Declared, Other> = Flat<
  { [K in keyof Other as K extends keyof Declared ? never : K]: Other[K] } & Declared & {
      [K in keyof Declared as K extends keyof Other
        ? string extends keyof Other
          ? never
          : K
        : never]-?: Exclude<Declared[K], undefined>;
    }
>;

type Declared<S extends VarsSchema, Z> = [Z] extends [never]
  ? [S] extends [NoSchema]
    ? unknown
    : VarsOf<S>
  : Z;

type WithFiles<Own, Other, Given> = WithDefaults<Own, Other, Given, Omit<TsPlayVars, keyof Both<Own, Other>>>;

type WithDefaults<Own, Other, Given, More = unknown> = SchemaOf<
  Both<Own, Other>,
  Both<Own, Other> & More,
  Exclude<keyof Other, keyof Own>,
  Given
>;

/**
 * The schema of a role. It does not depend on the form of `S`, so that generic functions can define roles.
 * @typeParam Z the values of a schema from another library
 * @typeParam D the defaults
 * @typeParam F the files of variables
 * @typeParam N the name
 */
export type RoleSchema<S extends VarsSchema, Z, D, F, N> = Resolved<S, Only<Z>, Only<D>, F, N>;

/** `T`, but nothing is inferred from it: not from typed steps, nor from the type that a role is assigned to. */
type Only<T> = [T][T extends unknown ? 0 : never];

type Resolved<S extends VarsSchema, Z, D, F, N> =
  IsFiles<D, F> extends true
    ? WithFiles<Declared<S, Z>, OfFiles<N> & Inline<D>, GivenVars<S, true>>
    : IsInline<D> extends true
      ? WithDefaults<Declared<S, Z>, Inline<D>, GivenVars<S, true>>
      : [Z] extends [never]
        ? S
        : SchemaOf<Flat<Z>>;
