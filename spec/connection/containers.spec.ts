import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Value, Vars } from '../../lib/inventory/inventory.ts';
import { capture, connectionContract, streamingContract } from './contract.ts';
import { checkConnectionVars, host, openConnection } from './host.ts';

/** Takes the place of docker and similar programs: records its arguments, and runs what follows the container's name. */
const PROGRAM = `#!/bin/sh
folder=\${0%/*}
[ ! -e "$folder/stopped" ] || { echo 'Error: container web1 is not running' >&2; exit 1; }
for word; do printf '%s\\n' "$word"; done >"$folder/words"
while [ "$1" != /bin/sh ]; do shift; done
# systemd-run replaces $$ with $.
plain() { printf %s "$1" | sed 's/[$][$]/$/g'; }
[ "\${0##*/}" != systemd-run ] || set -- "$1" "$2" "$(plain "$3")" "$4" "$(plain "$5")"
exec "$@"
`;

describe('connections to containers @ci', () => {
  let folder: string;
  let path: string | undefined;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-containers-'));
    for (const name of ['docker', 'podman', 'kubectl', 'lxc-attach', 'lxc', 'incus', 'systemd-run']) {
      writeFileSync(join(folder, name), PROGRAM);
      chmodSync(join(folder, name), 0o755);
    }
    path = process.env['PATH'];
    process.env['PATH'] = `${folder}:${path}`;
  });
  after(() => {
    process.env['PATH'] = path;
    rmSync(folder, { recursive: true });
  });

  const isRoot = process.getuid?.() === 0;
  /** The arguments before the shell. */
  async function wordsFor(vars: Vars): Promise<string> {
    const connection = await openConnection(host(vars));
    await connection.close();
    const words = readFileSync(join(folder, 'words'), 'utf8').split('\n');
    return words.slice(0, words.indexOf('/bin/sh')).join(' ');
  }

  describe('with chroot', () => {
    before(function () {
      if (!isRoot) this.skip();
    });
    const open = () => openConnection(host({ ansible_connection: 'chroot', ansible_host: '/' }));
    connectionContract(open);
    streamingContract(open);
  });

  describe('with docker’s arguments', () => {
    before(function () {
      if (!isRoot) this.skip();
    });
    it('report a container that stops as unreachable', async () => {
      const connection = await openConnection(host({ ansible_connection: 'docker' }));
      try {
        const running = connection.run(`touch ${folder}/stopped; exit 137`);
        await assert.rejects(running, { kind: 'unreachable', why: /container web1 is not running/ });
        await assert.rejects(openConnection(host({ ansible_connection: 'docker' })), {
          kind: 'unreachable',
          what: "can't run commands on web1",
          why: 'Error: container web1 is not running',
          next: 'check it with: docker exec -i -u root web1 id',
        });
      } finally {
        rmSync(`${folder}/stopped`);
        await connection.close();
      }
    });

    for (const [vars, words] of [
      [{ ansible_connection: 'community.docker.docker', ansible_host: 'box' }, 'exec -i -u root box'],
      [
        { ansible_connection: 'docker', ansible_docker_extra_args: "-H 'ssh://a b'" },
        '-H ssh://a b exec -i -u root web1',
      ],
      [{ ansible_connection: 'podman' }, 'exec -i -u root web1'],
      [
        {
          ansible_connection: 'kubectl',
          ansible_kubectl_namespace: 'shop',
          ansible_kubectl_container: 'app',
        },
        '--namespace shop exec -i -c app web1 --',
      ],
      [{ ansible_connection: 'lxc', ansible_user: 'ignored' }, '-n web1 --'],
      [{ ansible_connection: 'lxd', ansible_lxd_remote: 'far' }, 'exec -T far:web1 --'],
      [{ ansible_connection: 'incus', ansible_incus_project: 'p' }, '--project p exec -T web1 --'],
      [{ ansible_connection: 'machinectl' }, '--machine=web1 --uid=root --pipe --wait --collect --quiet --'],
    ] as const) {
      it(`call ${vars.ansible_connection} with ${words}`, async () => {
        assert.equal(await wordsFor(vars), words);
      });
    }

    it('refuse to run as an unexpected user', async () => {
      const vars = { ansible_connection: 'kubectl', ansible_user: 'deploy' };
      await assert.rejects(openConnection(host(vars)), {
        what: 'commands on web1 run as root, not as deploy',
        next: 'set ansible_user: root',
      });
    });
  });

  it('pass any command line unchanged', async function () {
    if (!isRoot) return this.skip();
    const connection = await openConnection(host({ ansible_connection: 'docker' }));
    const { stdout } = await capture(connection, `printf %s "it's \\$5!" '\\n' "$(echo a\necho b)"`);
    assert.equal(stdout.toString(), "it's $5!\\na\nb");
    await connection.close();
  });

  it('refuse variables of the program that are not supported, with their place', () => {
    const vars = { ansible_connection: 'docker', ansible_docker_privileged: true };
    assert.throws(() => checkConnectionVars(host(vars)), {
      kind: 'input',
      what: 'ansible_docker_privileged is not supported',
      where: { host: 'web1', file: 'hosts.yml', line: 2 },
      next: 'supported are: ansible_docker_user, ansible_docker_extra_args',
    });
  });

  it('refuse options that are no command line, with the reason', () => {
    const refused = (args: Value, what: string) => {
      const vars = { ansible_connection: 'docker', ansible_docker_extra_args: args };
      assert.throws(() => checkConnectionVars(host(vars)), { kind: 'input', what });
    };
    refused(['-H'], 'ansible_docker_extra_args must be a string, not a list');
    refused("-H 'x", 'a quote is not closed in ansible_docker_extra_args');
  });

  it('report a missing program', async () => {
    const vars = { ansible_connection: 'podman', ansible_podman_executable: '/nowhere/podman' };
    await assert.rejects(openConnection(host(vars)), {
      kind: 'unreachable',
      what: '/nowhere/podman is not installed on the controller',
    });
  });
});
