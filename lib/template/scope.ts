import { trackLocal } from './taint.ts';

export interface TemplateFile {
  readonly path: string;
  readonly text: string;
  /** Whether the text was decrypted. The result of the template is then a secret. */
  readonly isEncrypted?: boolean;
}

/** What the expressions of a template can refer to. */
export interface Scope {
  /** The value of a variable; `undefined` if there is none. */
  read(name: string): unknown;
  /** What to do about a name that is not defined. */
  advice(name: string): string | undefined;
  /** The content of a file on the controller, for `lookup('file', …)`. @throws PlayError `input` */
  file(path: string): string;
  /** Another template, for `include` and the like; undefined if there is none. @throws PlayError `input` */
  template?(name: string): TemplateFile | undefined;
  /** The text that a template gives, for `lookup('template', …)`. The evaluator sets it. */
  rendered?(name: string, vars: ReadonlyMap<string, unknown>): string;
  /** Whether a value was missing that will be known in the next attempt: a fact. */
  isIncomplete?(): boolean;
}

/** The scope with variables of the template itself, which come first. */
export function withLocals(scope: Scope, locals: ReadonlyMap<string, unknown>): Scope {
  return {
    ...scope,
    read(name) {
      if (!locals.has(name)) return scope.read(name);
      trackLocal(locals, name);
      return locals.get(name);
    },
  };
}
