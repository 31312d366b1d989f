import type { WholeFloat } from '../values.ts';

/** A Jinja expression. */
export type Node =
  | { readonly kind: 'literal'; readonly value: string | number | boolean | null | WholeFloat }
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'list'; readonly items: readonly Node[] }
  | { readonly kind: 'map'; readonly entries: readonly (readonly [key: Node, value: Node])[] }
  /** `of.key` (`dotted`) or `of[key]`. */
  | { readonly kind: 'member'; readonly of: Node; readonly key: Node; readonly dotted: boolean }
  /** `of[from:to:step]`. */
  | { readonly kind: 'slice'; readonly of: Node; readonly bounds: readonly (Node | undefined)[] }
  | { readonly kind: 'call'; readonly of: Node; readonly args: Args }
  | { readonly kind: 'filter'; readonly of: Node; readonly name: string; readonly args: Args }
  | {
      readonly kind: 'test';
      readonly of: Node;
      readonly name: string;
      readonly args: Args;
      readonly isNegated: boolean;
    }
  | { readonly kind: 'sign'; readonly sign: '-' | '+' | 'not'; readonly of: Node }
  | { readonly kind: 'binary'; readonly sign: string; readonly left: Node; readonly right: Node }
  /** `first < a <= b`: each pair must hold. */
  | { readonly kind: 'compare'; readonly first: Node; readonly rest: readonly Comparison[] }
  /** `value if test else otherwise`. */
  | {
      readonly kind: 'choice';
      readonly test: Node;
      readonly value: Node;
      readonly otherwise: Node | undefined;
    };

export interface Comparison {
  readonly sign: string;
  readonly right: Node;
}

/** The arguments of a function, a filter or a test. */
export interface Args {
  readonly positional: readonly Node[];
  readonly named: readonly (readonly [name: string, value: Node])[];
}

/** A piece of a template. `source` is its text, for errors. */
export type Part =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output'; readonly of: Node; readonly source: string }
  | { readonly kind: 'if'; readonly branches: readonly Branch[] }
  | { readonly kind: 'set'; readonly names: readonly string[]; readonly to: Node; readonly source: string }
  | {
      readonly kind: 'for';
      readonly names: readonly string[];
      readonly list: Node;
      readonly filter: Node | undefined;
      readonly body: readonly Part[];
      readonly otherwise: readonly Part[];
      readonly source: string;
    };

/** A branch of an `if`; `else` has no test. */
export interface Branch {
  readonly test: Node | undefined;
  readonly body: readonly Part[];
  readonly source: string;
}
