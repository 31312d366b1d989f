// Gives the lab's tests a user's servers as their target.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packages, type Script, sh } from '../../lib/index.ts';
import { taskContract } from '../../lib/testing/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { useTarget } from '../hosts/support/target.ts';
import { type CaseGroup, MAIN_GROUPS, OTHER_GROUPS } from '../hosts/tasks/groups.ts';
import { APT, type Need } from '../hosts/tasks/needs.ts';
import { PREPARE, RESET, ROOT } from '../hosts/tasks/world.ts';
import { itSetsUpAServer, SETTINGS } from '../hosts/templates/server.ts';
import { Workstation } from '../hosts/templates/workstation.ts';
import { describeEverydayChanges, describeServices, describeUsers } from '../hosts/undo/guarantees.ts';
import { type ClusterOptions, describeCluster } from './cluster.ts';
import type { Platform } from './platform.ts';
import { skipWithout } from './row.ts';
import * as scripts from './scripts.ts';
import { output, type Server } from './servers.ts';

const on = (server: Server, ...parts: readonly Script[]) =>
  output(server.open, ['set -e', ...parts.map((part) => part.reveal())].join('\n'));

const UNINSTALL = sh`if command -v apt-get; then dpkg -P tree; else ! rpm -q tree || rpm -e tree; fi`;

/** The other cases of packages have their own repository, in apt's format. */
const REAL_PACKAGE: CaseGroup = [
  [
    {
      title: 'packages installs a package of the distribution',
      tasks: packages({ names: 'tree' }),
      shows: [sh`tree --version | cut -c1-4`, 'tree'],
      changes: ['package tree'],
    },
    {
      title: 'packages removes a package of the distribution',
      given: sh`${scripts.APT_GET} install tree || dnf -qy install tree`,
      tasks: packages({ names: 'tree', state: 'absent' }),
      shows: [sh`command -v tree || :`, ''],
      changes: ['package tree'],
    },
  ],
  UNINSTALL,
];

/** Declares all tests. The cluster uses all servers, and the other parts use the first. */
export function describePlatform(platform: Platform, options: ClusterOptions): void {
  const { servers, hasApt } = platform;
  const [first] = servers;
  const workstation = new Workstation([]);
  const home = workstation.directory;
  process.on('exit', () => workstation.dispose());
  workstation.sshConfig = join(home, '.ssh/config');
  useTarget({
    host: first.name,
    connection: `ansible_ssh_common_args: ${JSON.stringify(`-F '${workstation.sshConfig}'`)}`,
    ops: scripts.OPS,
    plain: scripts.PLAIN,
    hasRootLogin: false,
    cron: hasApt ? 'cron' : 'crond',
    on: (_, script) => output(first.open, script),
  });

  const { RESTORE_APT_SOURCES, REMOVE_TEMPLATE, REMOVE_CLUSTER, REMOVE_THE_REST } = scripts;
  const clean = [RESTORE_APT_SOURCES, REMOVE_TEMPLATE, REMOVE_CLUSTER, REMOVE_THE_REST];
  before('prepare the servers', async () => {
    const accounts = scripts.addAccounts(await equip(workstation, platform));
    // An interrupted run has not cleaned up.
    const install = (each: Server) => (each === first ? scripts.INSTALL : scripts.INSTALL_FOR_CLUSTER);
    await Promise.all(servers.map((each) => on(each, scripts.SETTLE, ...clean, install(each), accounts)));
  });
  after('clean the servers', () => Promise.all(servers.map((each) => on(each, ...clean))));

  describeTaskTypes(platform);

  describe('undo', () => {
    describeEverydayChanges();
    describeServices();
    describeUsers();
  });

  describe('the server template', () => {
    const isPortOpen = async () => {
      const request = `${scripts.FROM_OUTSIDE} curl -so /dev/null --connect-timeout 1 ${scripts.OUTSIDE_URL}`;
      return (await output(first.open, `${request}; echo $?`)) === '0';
    };
    before(async function () {
      if (!hasApt) skipWithout(this, APT.what);
      await on(first, scripts.PREPARE_TEMPLATE);
      const hosts = { [first.name]: { ansible_user: scripts.OPS } };
      await workstation.init('server', JSON.stringify({ servers: { hosts } }));
      await workstation.ok(`sed -i '/^open_ports/s/22, 80, 443/80, 443, ${platform.sshdPort}/' ${SETTINGS}`);
    });
    after(() => on(first, REMOVE_TEMPLATE));
    itSetsUpAServer(workstation, isPortOpen);
  });

  describeCluster(platform, options, workstation, home);
}

function describeTaskTypes({ servers: [server], hasApt, sshdPort }: Platform): void {
  const has = async ({ probe }: Need) =>
    (await on(server, sh`if (${probe}) >/dev/null; then echo yes; fi`)) === 'yes';

  describe('task types', () => {
    before(() => on(server, scripts.useLocalPort(sshdPort), PREPARE));
    for (const [cases, reset, needs] of [REAL_PACKAGE, ...MAIN_GROUPS, ...OTHER_GROUPS])
      describe('', () => {
        // The snapshots of a whole /etc would take hours over a network.
        const options = { open: server.open, watch: [ROOT], reset: sh`${reset}; ${RESET}` };
        const hidesSources = needs === APT && hasApt;
        let applies = false;
        before(async function () {
          if (needs && !(await has(needs))) skipWithout(this, needs.what);
          applies = true;
          if (hidesSources) await on(server, scripts.HIDE_APT_SOURCES);
        });
        after(async () => {
          if (applies) await on(server, options.reset).finally(() => on(server, scripts.RESTORE_APT_SOURCES));
        });
        for (const [at, { title, check }] of taskContract(cases, options).entries())
          it(title, async function () {
            const need = cases[at]?.needs;
            if (need && !(await has(need))) skipWithout(this, need.what);
            await check();
          });
      });
  });
}

/** Gives the workstation this clone as its ts-play, a new key, and the servers' addresses. @returns the public key */
async function equip(workstation: Workstation, { servers, knownHosts }: Platform): Promise<string> {
  const home = workstation.directory;
  for (const [name, path] of Object.entries({
    'ts-play': '.',
    '.bin/ts-play': 'lib/bin.mjs',
    '.bin/tsc': 'node_modules/.bin/tsc',
    '@types': 'node_modules/@types',
  })) {
    const link = join(home, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(packageRoot, path), link);
  }
  await workstation.ok("mkdir -m 700 .ssh; ssh-keygen -qt ed25519 -N '' -C tests -f .ssh/id_ed25519");
  writeFileSync(join(home, '.ssh/known_hosts'), knownHosts);
  const hosts = servers.map(
    ({ name, address, port }) => `Host ${name}\nHostName ${address}\nPort ${port}\nHostKeyAlias ${name}\n`,
  );
  const common = `IdentityFile "${home}/.ssh/id_ed25519"\nIdentitiesOnly yes\nUserKnownHostsFile "${home}/.ssh/known_hosts"\n`;
  writeFileSync(workstation.sshConfig, common + hosts.join(''), { mode: 0o600 });
  return readFileSync(join(home, '.ssh/id_ed25519.pub'), 'utf8').trim();
}
