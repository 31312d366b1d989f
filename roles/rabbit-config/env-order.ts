import { replace, type Task } from '../../lib/index.ts';
import { ENV } from './paths.ts';

/**
 * Moves our line for a variable to the end of rabbitmq-env.conf if a later line names that variable or reads another file. Our line
 * extends the earlier value, so the operator's options and ours both apply only in this order.
 * @param ours a pattern for the start of our line
 */
export function keptLast(name: string, ours: string): Task {
  const later = `^(?!${ours})(?:[^#\\n]*${name}|\\s*\\. )`;
  return replace(
    {
      path: ENV,
      match: `(?<ours>${ours}.*\\n)(?<rest>[^]*?${later}[^]*?)\\n?(?![^])`,
      with: '\\g<rest>\\n\\g<ours>',
    },
    { title: `${ENV} sets ${name} for ts-play last` },
  );
}
