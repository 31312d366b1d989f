import { PlayError } from '../../util/errors.ts';

/** @throws PlayError when this machine can't run lab hosts. */
export function requireMachine(): void {
  if (process.platform !== 'linux') refuse(`Linux (this is ${process.platform})`);
  if (process.getuid?.() !== 0) refuse('root');
}

function refuse(missing: string): never {
  throw new PlayError({
    kind: 'input',
    what: `the lab boots real hosts in containers, which needs ${missing}`,
    next:
      missing === 'root'
        ? 'run the command with sudo, or use your own hosts with -i'
        : 'use a Debian 12 machine (also a virtual one) as root, or use your own hosts with -i',
  });
}
