import { format } from 'node:util';
import { hasPlainValues } from '../../util/secrets/plain-values.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';

/** Hides secrets in what a playbook logs, as soon as its code has one as an ordinary string. */
export function redactConsole(): void {
  for (const name of ['log', 'info', 'debug', 'warn', 'error'] as const) {
    const write = console[name];
    console[name] = (...values: unknown[]) =>
      hasPlainValues() ? write(withoutSecrets(format(...values))) : write(...values);
  }
}
