import type { Source } from '../errors.ts';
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
  /** `*list` and `**map`. */
  readonly spread?: Readonly<Partial<Record<string, Node>>>;
}

/** What `for` and `set` assign to: a name, or several that take a list apart. */
export type Target = string | readonly Target[];

/** The name by which the filters of `set` and `filter` get the text of the block. No variable can have it. */
export const BODY = 'the block';

export type Body = readonly Part[];

/** A piece of a template. */
export type Part = { readonly kind: 'text'; readonly text: string } | (Code & { readonly source: Source });

export type Code =
  /** With a body, it is the statement `filter`. */
  | { readonly kind: 'output'; readonly of: Node; readonly body?: Body }
  | { readonly kind: 'if'; readonly branches: readonly Branch[] }
  | {
      readonly kind: 'set';
      readonly target: Target;
      /** In `set namespace.attribute`. */
      readonly attribute?: string | undefined;
      readonly to: Node;
      readonly body?: Body;
    }
  | { readonly kind: 'do'; readonly of: Node }
  | { readonly kind: 'with'; readonly values: readonly (readonly [Target, Node])[]; readonly body: Body }
  | {
      readonly kind: 'for';
      readonly target: Target;
      readonly list: Node;
      readonly filter: Node | undefined;
      readonly isRecursive: boolean;
      readonly body: Body;
      readonly otherwise: Body;
    }
  | { readonly kind: 'macro'; readonly macro: Macro }
  | { readonly kind: 'call'; readonly call: Extract<Node, { kind: 'call' }>; readonly caller: Macro }
  | {
      readonly kind: 'include';
      readonly file: Node;
      readonly isOptional: boolean;
      readonly hasContext: boolean;
    }
  | {
      readonly kind: 'import';
      readonly file: Node;
      /** The name of the whole module, or those of its parts. */
      readonly names: string | readonly (readonly [name: string, alias: string])[];
      readonly hasContext: boolean;
    }
  | { readonly kind: 'extends'; readonly file: Node }
  | { readonly kind: 'block'; readonly name: string; readonly isScoped: boolean };

export type CodeOf<K extends Code['kind']> = Extract<Code, { kind: K }>;

/** A branch of an `if`; `else` has no test. */
export interface Branch {
  readonly test: Node | undefined;
  readonly body: Body;
  readonly source: Source;
}

export interface Macro {
  readonly name: string;
  readonly parameters: readonly (readonly [name: string, usual: Node | undefined])[];
  /** The names in its body. With `varargs`, `kwargs` or `caller`, it takes more arguments. */
  readonly uses: ReadonlySet<string>;
  readonly body: Body;
}

export interface Template {
  readonly body: Body;
  /** The bodies of its `block` statements, by name. */
  readonly blocks: ReadonlyMap<string, Body>;
}
