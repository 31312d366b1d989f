import type { Place } from '../../util/errors.ts';
import type { Site } from './site.ts';

/** An error of the compiler, and the code at its place. */
export interface Complaint extends Site {
  /** Its text and its reasons, one a line. */
  readonly said: string;
  /** Of a value that does not fit: its type and the wanted one, in the innermost reason that has both. */
  readonly given: string;
  readonly wanted: string;
}

/** What is shown in place of the compiler's text. */
export interface Advice {
  /** One clause. Without it, the compiler's first sentence stays. */
  readonly what?: string;
  readonly next: string;
  readonly where?: Place | undefined;
}

export type Rule = (complaint: Complaint) => Advice | false | undefined;
