import type { Connect } from '../../../lib/run/options.ts';
import type { Site } from '../site.ts';

/** Connects to simulated hosts that report what earlier runs have left on them, such as markers and `pruned` blocks. */
export function withNotices(site: Site, notices: Readonly<Record<string, readonly string[]>>): Connect {
  return async ({ name }) => ({
    close: () => site.host(name).close(),
    run: (command, options) =>
      site.host(name).run(command, {
        ...options,
        onStdout(chunk) {
          options?.onStdout?.(chunk);
          const mark = /^\n(\S+) group /.exec(String(chunk))?.[1];
          for (const text of mark ? (notices[name] ?? []) : [])
            options?.onStdout?.(Buffer.from(`\n${mark} notice ${text}\n`));
        },
      }),
  });
}
