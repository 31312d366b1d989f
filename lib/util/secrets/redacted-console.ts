import { format, inspect } from 'node:util';
import { runPatch } from '../run-patch.ts';
import { hasPlainValues } from './plain-values.ts';
import { withoutSecrets } from './redact.ts';

/** Masks secrets in what the current run logs. Calls from outside the run are passed on unchanged. */
export const redactConsole: () => void = runPatch(() =>
  (['log', 'info', 'debug', 'warn', 'error', 'dir', 'dirxml'] as const).map((name) => {
    const write = console[name];
    const masking = (...values: unknown[]) => {
      const text = hasPlainValues() ? Reflect.apply(name === 'dir' ? inspect : format, null, values) : '';
      if (withoutSecrets(text) === text) Reflect.apply(write, console, values);
      else (name === 'dir' ? console.log : write).call(console, withoutSecrets(text));
    };
    console[name] = masking;
    return () => console[name] === masking && Reflect.set(console, name, write);
  }),
);
