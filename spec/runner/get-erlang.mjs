// @ts-check
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides Erlang for the specs of the `.erl` files, from Debian's package. It is only unpacked into the clone; `TS_PLAY_ERL` is
 * the command. Without it, these specs use the `erl` of the PATH, and fail if there is none.
 * @param {string} root
 */
export function getErlang(root) {
  if (process.platform !== 'linux' || !existsSync('/usr/bin/apt-get') || existsSync('/usr/bin/erl')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-erlang');
  const [command, home] = [join(folder, 'erl'), join(folder, 'usr/lib/erlang')];
  if (!existsSync(command)) {
    console.log('ts-play: getting Erlang for the specs …');
    unpack(folder, 'erlang-base');
    const erts = existsSync(home) && readdirSync(home).find((name) => name.startsWith('erts-'));
    if (!erts) return;
    // Debian's own script knows only the place of an installed package.
    const variables = `ROOTDIR='${home}' BINDIR='${home}/${erts}/bin' EMU=beam PROGNAME=erl`;
    writeFileSync(command, `#!/bin/sh\nexport ${variables}\nexec "$BINDIR/erlexec" "$@"\n`, { mode: 0o755 });
  }
  process.env['TS_PLAY_ERL'] = command;
}
