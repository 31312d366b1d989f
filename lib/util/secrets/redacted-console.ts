import { format } from 'node:util';
import { runPatch } from '../run-patch.ts';
import { hasPlainValues } from './plain-values.ts';
import { withoutSecrets } from './redact.ts';

/** Masks secrets in what the current run logs. Calls from outside the run are passed on unchanged. */
export const redactConsole: () => void = runPatch(() =>
  (['log', 'info', 'debug', 'warn', 'error'] as const).map((name) => {
    const write = console[name];
    const masking = (...values: unknown[]) => {
      const text = hasPlainValues() ? format(...values) : '';
      const masked = withoutSecrets(text);
      write.apply(console, masked === text ? values : [masked]);
    };
    console[name] = masking;
    return () => console[name] === masking && Reflect.set(console, name, write);
  }),
);
