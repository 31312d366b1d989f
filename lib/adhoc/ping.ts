import type { HostWork } from '../run/prepare/work.ts';
import { failedError } from '../util/errors.ts';
import { sh } from '../util/sh.ts';

/** Connects to each host, becomes the user, and runs a command that does nothing. */
export const pingWork: HostWork = {
  title: 'ping',
  async run(host) {
    const started = performance.now();
    const session = await host.session();
    const connected = performance.now();
    const [answer] = await session.ask([{ script: sh`id -un` }], { fresh: true });
    if (typeof answer !== 'object') throw failedError('the shell does not answer');
    const login = ((connected - started) / 1000).toFixed(2);
    const trip = Math.max(1, Math.round(performance.now() - connected));
    host.print('stdout', `ok: connected in ${login} s, answers in ${trip} ms as ${answer.stdout}`);
    return { status: 'ok' };
  },
};
