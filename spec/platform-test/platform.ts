import { inputError } from '../../lib/util/errors.ts';
import { output, type Server, type Servers } from './servers.ts';

/** What the servers run, and how the tests' own accounts reach them. */
export interface Platform {
  readonly servers: Servers;
  /** Such as `Ubuntu 24.04.1 LTS, x86_64`. */
  readonly name: string;
  readonly hasApt: boolean;
  /** The port of the first server's sshd, which differs from the inventory's behind a port forwarding. */
  readonly sshdPort: number;
  /** The servers' keys, by their names in the inventory. */
  readonly knownHosts: string;
}

const DESCRIBE = `. /etc/os-release; echo "$NAME \${VERSION_ID:-$VERSION_CODENAME}, $(uname -m)"
[ -d /run/systemd/system ] && { command -v apt-get || command -v dnf; } || echo none
cat /etc/ssh/ssh_host_*_key.pub`;

/** Changes nothing. @throws PlayError if one row can't describe the servers */
export async function inspect(servers: Servers): Promise<Platform> {
  const [first, ...others] = servers;
  const { name, manager, keys } = await describeServer(first);
  if (manager === 'none')
    throw inputError(`the tests need systemd, and apt or dnf, which ${name} lacks`, {
      where: { host: first.name },
    });
  for (const server of others) {
    const other = await describeServer(server);
    if (other.name !== name)
      throw inputError(`${first.name} runs ${name}, but ${server.name} runs ${other.name}`, {
        next: 'test each platform with its own inventory',
      });
    keys.push(...other.keys);
  }
  const sshdPort = Number(await output(first.logIn, 'set -- $SSH_CONNECTION; echo "$4"')) || first.port;
  return { servers, name, hasApt: manager.endsWith('apt-get'), sshdPort, knownHosts: keys.join('') };
}

async function describeServer(server: Server) {
  const [name = '', manager = '', ...keys] = (await output(server.open, DESCRIBE)).split('\n');
  return { name, manager, keys: keys.map((key) => `${server.name} ${key}\n`) };
}
