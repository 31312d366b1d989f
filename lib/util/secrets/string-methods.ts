// Released programs call `vars.password.reveal()` on an untyped string of an encrypted file, while `vars.state === 'absent'` needs a
// primitive string. Only the prototype of strings can serve both. For all other strings these properties are undefined.
import { types } from 'node:util';
import { isUntypedValue } from './plain-values.ts';
import { Secret } from './secret.ts';

/** Gives the untyped strings of encrypted files the methods of `Secret`. A property that already exists is left as it is. */
export function addSecretMethods(): void {
  for (const name of ['reveal', 'fingerprint', 'matches'] as const) {
    if (name in String.prototype) continue;
    Reflect.defineProperty(String.prototype, name, {
      configurable: true,
      get(this: unknown): unknown {
        // A bundle may not be in strict mode, and then `this` is a String object.
        const text = types.isStringObject(this) ? this.valueOf() : this;
        return isUntypedValue(text) ? Secret.prototype[name].bind(new Secret(text)) : undefined;
      },
      set(this: object, value: unknown): void {
        Reflect.defineProperty(Object(this), name, { value, configurable: true, writable: true });
      },
    });
  }
}
