// The types of general libraries for JSON Schema are too complex for the compiler in generic roles.
import type { Value } from '../../inventory/inventory.ts';
import type { Secret } from '../../util/secrets/secret.ts';

interface Described {
  /** Former names. They still work in the inventory, in the playbook and with `-e`, with a warning. */
  readonly formerly?: readonly string[];
  /** For a parameter of an operation: variables that no longer exist. Setting one is an error that names the parameter. */
  readonly replaces?: readonly string[];
  /** One sentence for the reference and the editor. */
  readonly description?: string;
  /** Valid values, as in JSON Schema. */
  readonly examples?: readonly unknown[];
}

/** The part of JSON Schema (draft 7) that variables can use: everything that `VarsOf` can convert to a type. */
export type Schema =
  | { readonly type: 'boolean'; readonly default?: boolean }
  | {
      readonly type: 'integer' | 'number';
      readonly default?: number;
      readonly minimum?: number;
      readonly maximum?: number;
      readonly enum?: readonly number[];
    }
  | {
      readonly type: 'string';
      readonly default?: string;
      readonly enum?: readonly string[];
      readonly pattern?: string;
      readonly minLength?: number;
      readonly maxLength?: number;
      /** `secret`: the value becomes a {@link Secret}. */
      readonly format?: 'secret';
      /** Also accepts a number or a boolean, and converts it to a string. */
      readonly coerce?: boolean;
    }
  | {
      readonly type: 'array';
      readonly items?: Schema;
      readonly default?: readonly unknown[];
      readonly minItems?: number;
      readonly uniqueItems?: boolean;
    }
  | {
      readonly type: 'object';
      readonly properties?: Readonly<Record<string, Schema>>;
      readonly required?: readonly string[];
      /** The values of other keys; `false` refuses them. Default: any value. */
      readonly additionalProperties?: Schema | boolean;
      readonly default?: Readonly<Record<string, unknown>>;
    }
  | { readonly type: 'null'; readonly default?: null }
  | { readonly type: readonly TypeName[]; readonly default?: unknown }
  // Without any of these keys: any value.
  | {
      readonly type?: undefined;
      readonly anyOf?: readonly Schema[];
      readonly oneOf?: readonly Schema[];
      readonly enum?: readonly unknown[];
      readonly const?: unknown;
      readonly default?: unknown;
    };

type TypeName = 'string' | 'integer' | 'number' | 'boolean' | 'null' | 'array' | 'object';

/** The schema of a role's variables. */
export interface VarsSchema {
  readonly type: 'object';
  readonly properties: Readonly<Record<string, Schema & Described>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: false;
}

/** The TypeScript type of a value that matches its schema. With `IsGiven`, before it gets its defaults and secrets. */
export type TypeOf<S, IsGiven = false> = S extends { readonly '~type': infer T }
  ? T
  : S extends { readonly type: infer N }
    ? Named<S, N extends string ? N : N extends readonly unknown[] ? N[number] : N, IsGiven>
    : S extends { readonly anyOf: readonly (infer M)[] } | { readonly oneOf: readonly (infer M)[] }
      ? Schema extends M
        ? unknown
        : TypeOf<M, IsGiven>
      : Chosen<S, Value>;

/** The values of the type `N`. Where a schema is known only as `Schema`, the recursion ends. */
type Named<S, N, G> = N extends 'string'
  ? S extends { readonly format: 'secret' }
    ? Secret | (G extends true ? string : never)
    : Chosen<S, string>
  : N extends 'boolean'
    ? Chosen<S, boolean>
    : N extends 'integer' | 'number'
      ? Chosen<S, number>
      : N extends 'array'
        ? readonly (S extends { readonly items: infer I } ? TypeOf<I, G> : Value)[]
        : N extends 'object'
          ? S extends { readonly properties: infer P }
            ? S extends { readonly additionalProperties: true | object }
              ? ObjectOf<P, RequiredOf<S>, G> & Readonly<Record<string, unknown>>
              : ObjectOf<P, RequiredOf<S>, G>
            : Readonly<Record<string, EntryOf<S, G>>>
          : null;

/** TypeBox describes a record by a pattern of its keys. */
type EntryOf<S, G> = S extends { readonly patternProperties: infer P }
  ? TypeOf<P[keyof P], G>
  : S extends { readonly additionalProperties: infer A extends object }
    ? TypeOf<A, G>
    : Value;

type Chosen<S, All> = S extends { readonly enum: readonly (infer E)[] }
  ? E
  : S extends { readonly const: infer C }
    ? C
    : All;

type RequiredOf<S> = S extends { readonly required: readonly (infer R)[] } ? R : never;

/** The names that always have a value after the check: required ones and those with a default. Before it, only the former. */
type Present<P, R, G> = {
  [K in keyof P]: P[K] extends { readonly default: unknown }
    ? G extends true
      ? never
      : K
    : K extends R
      ? K
      : never;
}[keyof P];

type ObjectOf<P, R, G> = { readonly [K in Present<P, R, G>]: TypeOf<P[K], G> } & {
  readonly [K in Exclude<keyof P, Present<P, R, G>>]?: TypeOf<P[K], G> | undefined;
};

/** The variables that a role receives: checked, with defaults. */
export type VarsOf<S extends VarsSchema> = TypeOf<S>;

/** One variable, as another role reads it. Undefined if it is not set and has no default. */
export type SettingOf<S extends VarsSchema, K extends keyof S['properties']> = S['properties'][K] extends {
  readonly default: unknown;
}
  ? TypeOf<S['properties'][K]>
  : TypeOf<S['properties'][K]> | undefined;

type FormerOf<P> = P extends { readonly formerly: readonly (infer N extends string)[] }
  ? string extends N
    ? never
    : N
  : never;

type GivenOf<T> = T extends Secret ? Secret | string : T;

/** The variables that a playbook can set: any of them. The others come from the inventory. With `IsNested`, nested defaults and secrets count too. */
export type GivenVars<S extends VarsSchema, IsNested = false> = {
  readonly [K in keyof S['properties'] as K | FormerOf<S['properties'][K]>]?:
    | GivenOf<TypeOf<S['properties'][K], IsNested>>
    | (S['properties'][K] extends { readonly '~given'?: infer T; readonly '~type': unknown }
        ? unknown extends T
          ? never
          : T
        : never)
    | undefined;
};

/** The parameters for an operation: all required ones, and any of the others. */
export type GivenParams<S extends VarsSchema, IsNested = false> = {
  readonly [K in Extract<keyof S['properties'], RequiredOf<S>>]: GivenOf<
    TypeOf<S['properties'][K], IsNested>
  >;
} & {
  readonly [K in Exclude<keyof S['properties'], RequiredOf<S>>]?:
    | GivenOf<TypeOf<S['properties'][K], IsNested>>
    | undefined;
};

/** Variables that passed the schema check. A role has their exact type. */
export type CheckedVars = Readonly<Record<string, unknown>>;
