/** The error for `undefined` where a text is needed. */
export class UnsetValue extends Error {
  /** @param subject as in `a value in a script` */
  constructor(subject: string) {
    super(`${subject} is undefined: set its variable, or write a default with ??`);
  }
}
