/** A registered symbol, because the command line and the playbook use different copies of the library. */
const UNSET = Symbol.for('ts-play.unset-value.1');

/** The error for `undefined` or `null` where a value is needed. */
export class UnsetValue extends Error {
  readonly isNull: boolean;

  static override [Symbol.hasInstance](value: unknown): boolean {
    return UNSET in Object(value);
  }

  /** @param subject as in `a value in a script` */
  constructor(subject: string, value?: null) {
    super(`${subject} is ${value}: set its variable, or write a default with ??`);
    this.isNull = value === null;
    Object.defineProperty(this, UNSET, { value: true });
  }
}
