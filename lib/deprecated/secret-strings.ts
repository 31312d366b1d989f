// Released programs call `vars.password.reveal()` on an untyped string of an encrypted file, while `vars.state === 'absent'` needs a
// primitive string. Only the prototype of strings can serve both. For all other strings these properties are undefined.
import { types } from 'node:util';
import { filePlace } from '../util/errors.ts';
import { warnLater } from '../util/late-warnings.ts';
import { runPatch } from '../util/run-patch.ts';
import { isUntypedValue, plainValues } from '../util/secrets/plain-values.ts';
import { Secret } from '../util/secrets/secret.ts';
import { ownLine } from '../util/stack.ts';
import { deepTrace, isBundled, isCalledByUser } from '../util/user-caller.ts';

/** Lets code treat the untyped strings of encrypted files as `Secret` objects until the current run ends. */
export function enableSecretStrings(): void {
  addMethods();
  plainValues().isInstance ??= (text, called) => {
    const isInstance = isUntypedValue(text) && !isBundled && isCalledByUser(called);
    if (isInstance) warn('instanceof Secret', called);
    return isInstance;
  };
}

const addMethods = runPatch(() =>
  (['reveal', 'fingerprint', 'matches'] as const)
    .filter((name) => !(name in String.prototype))
    .map((name) => {
      Reflect.defineProperty(String.prototype, name, {
        configurable: true,
        get: function get(this: unknown): unknown {
          // A bundle may not be in strict mode, and then `this` is a String object.
          const text = types.isStringObject(this) ? this.valueOf() : this;
          if (!plainValues().isInstance || !isUntypedValue(text)) return undefined;
          warn(`.${name}()`, get);
          return Secret.prototype[name].bind(new Secret(text));
        },
        set(this: object, value: unknown): void {
          Reflect.defineProperty(Object(this), name, { value, configurable: true, writable: true });
        },
      });
      return () => Reflect.deleteProperty(String.prototype, name);
    }),
);

function warn(usage: string, called: (value: unknown) => unknown): void {
  const place = ownLine(deepTrace(called));
  warnLater(
    `${place ? `${filePlace(place)}: ` : ''}${usage} is deprecated for a string from an encrypted file: use the string itself, or secret(value) if you need a Secret`,
    'deprecated',
  );
}
