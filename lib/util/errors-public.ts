// The exported form of the error class. A subclass from before 0.2.2 may have a `code` of any type.
import { PlayError as OwnError, type Trouble } from './errors.ts';

/** The type of `new PlayError()`. It is exported so that the declaration files of a package can name it. */
export interface ExtensibleError extends OwnError {
  // biome-ignore lint/suspicious/noExplicitAny: no other type can be both overridden freely and read as an ErrorCode
  readonly code?: any;
}

interface Constructor extends Omit<typeof OwnError, 'prototype'> {
  new (trouble: Trouble): ExtensibleError;
  /** `instanceof` keeps the type of `code`. Only a subclass has a typed `prototype`. */
  [Symbol.hasInstance]<T>(this: { prototype: T }, value: unknown): value is unknown extends T ? OwnError : T;
}

/**
 * The library's error class, with the fields `what`, `where`, `why` and `next`. An error of another copy of the library
 * is an instance, too.
 */
export const PlayError: Constructor = OwnError as Constructor;

/** An error of the library. */
export type PlayError = OwnError;
