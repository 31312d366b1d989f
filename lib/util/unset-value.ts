/** The error for `undefined` or `null` where a value is needed. */
export class UnsetValue extends Error {
  readonly isNull: boolean;

  /** @param subject as in `a value in a script` */
  constructor(subject: string, value?: null) {
    super(`${subject} is ${value}: set its variable, or write a default with ??`);
    this.isNull = value === null;
  }
}
