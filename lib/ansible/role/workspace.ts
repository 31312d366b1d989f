import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { entriesOf } from '../../util/files/folders.ts';
import { packageRoot, refuseBundled } from '../../util/package.ts';
import { encrypt } from '../../vault/cipher.ts';
import { formatEnvelope } from '../../vault/envelope.ts';

/** What Ansible looks for beside a playbook while it loads it. */
const BESIDE = /^(?:roles|collections|library|module_utils|\w+_plugins)$/;
/** The path of a Unix socket has about 100 bytes, and Python makes further ones below this folder. */
const LONGEST_TMP = 40;

/** The files that Ansible loads from this package. @throws Error in a program's bundle */
export function pluginFolder(): string {
  refuseBundled();
  return join(packageRoot, 'lib/ansible/role/plugins');
}

/** The private folder of one `ansible-playbook`, with links to our plugins and to those of the project. */
export class Workspace {
  readonly folder = mkdtempSync(join(tmpdir().length > LONGEST_TMP ? '/tmp' : tmpdir(), 'ts-play-role-'));

  constructor() {
    process.once('exit', this.remove);
  }

  /** @param folders of two equal names, that of the earlier folder counts */
  link(folders: readonly string[]): void {
    for (const name of ['ts_play_socket.py', 'ts_play_vars.py'])
      symlinkSync(join(pluginFolder(), name), join(this.folder, name));
    for (const source of [pluginFolder(), ...folders])
      for (const kind of entriesOf(source).filter((name) => BESIDE.test(name))) {
        mkdirSync(join(this.folder, kind), { recursive: true });
        for (const name of entriesOf(join(source, kind))) {
          const [from, to] = [join(source, kind, name), join(this.folder, kind, name)];
          if (name !== '__pycache__' && existsSync(from) && !existsSync(to)) symlinkSync(from, to);
        }
      }
  }

  /** Writes a file that Ansible Vault can read with this password. @returns its path */
  seal(name: string, text: string, password: Buffer): string {
    const path = join(this.folder, name);
    writeFileSync(path, formatEnvelope(encrypt(password, Buffer.from(text), undefined)));
    return path;
  }

  readonly remove = (): void => {
    process.off('exit', this.remove);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  };
}
