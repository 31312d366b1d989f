// Every built-in task type, in a role with its name. The hosts have the stand-ins of spec/compat for systemd, ufw and Docker.
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as postgres from '../../../lib/extras/postgres/api.ts';
import * as api from '../../../lib/index.ts';
import type { Case } from '../player/case.ts';
import { site } from './engine.ts';

const { secret, sh } = api;
const [NEW, OLD, URL] = ['/srv/host/new', '/srv/host/was', 'http://127.0.0.1:8080'];
export const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC new';
const SYSTEM = `cd /srv; mkdir host; echo welcome | tee host/motd >host/old; node=/dev/node
sh setup.sh; sh system.sh; ln -s $node system/run/node; . ./enter.sh; . ./types.sh
echo '{"clock":0,"images":{},"containers":{}}' >host/docker.json`;
const POSTGRES = `ip link set lo up; rm -rf /etc/postgresql/* /var/lib/postgresql/*; install -d -o postgres /run/postgresql
pg_createcluster --start --locale C.UTF-8 -o ssl=off "$(ls /usr/lib/postgresql | tail -n 1)" main -- --no-sync >/dev/null`;
const FIXTURES = ['b3a84e82/project', 'system'].map((name) =>
  join(import.meta.dirname, '../../compat/fixtures', name),
);
const condition = {
  that: 'motd exists',
  probe: sh`cat /srv/host/motd`,
  holds: ({ code }: api.Reply) => code === 0 || 'missing',
};

function source(name: string): { path: string; sha256: string } {
  const path = join(import.meta.dirname, 'files', name);
  return { path, sha256: hash('sha256', readFileSync(path)) };
}

function typesCase(
  types: (folder: string) => Readonly<Record<string, api.TaskList>>,
  host: Partial<Case> = {},
): Case {
  return {
    given: SYSTEM,
    files: FIXTURES,
    ...host,
    play({ checkAndRun, folder }) {
      mkdirSync(join(folder, 'tree'));
      writeFileSync(join(folder, 'tree/one'), 'one\n');
      writeFileSync(join(folder, 'page.j2'), 'Port {{ port }} of {{ inventory_hostname }}\n');
      const roles = Object.entries(types(folder)).map(([name, tasks]) =>
        api.playSteps(name, [() => () => tasks]),
      );
      return checkAndRun(site([], { roles }));
    },
  };
}

export const TASKS: Readonly<Record<string, Case>> = {
  'tasks-files': typesCase((folder) => ({
    file: [
      api.file({ path: `${OLD}/file`, source: join(folder, 'tree/one'), backup: true, group: 'root' }),
      api.file({ path: `${NEW}/token`, content: secret('k7-example'), mode: '0600' }),
    ],
    directory: [
      api.directory({ path: `${NEW}/directory`, mode: '0700' }),
      api.directory({ path: `${OLD}/full`, state: 'absent', recurse: true }),
    ],
    link: [api.link({ path: `${OLD}/link`, to: 'file' })],
    template: [
      api.template({ path: `${OLD}/template`, source: join(folder, 'page.j2'), vars: { port: 81 } }),
    ],
    touch: [api.touch({ path: `${NEW}/touch`, mode: '0600' })],
    permissions: [api.permissions({ path: `${OLD}/permissions`, mode: '0600' })],
    line: [api.line({ path: `${OLD}/line`, match: '^port=', line: 'port=81' })],
    replace: [api.replace({ path: `${OLD}/replace`, match: '80', with: '81' })],
    iniSetting: [api.iniSetting({ path: `${OLD}/ini`, section: 'db', key: 'port', value: 81 })],
    textBlock: [api.textBlock({ path: `${OLD}/block`, marker: '# {mark} app', content: 'new' })],
  })),
  'tasks-transfers': typesCase((folder) => {
    const { path, sha256 } = source('app.tar.gz');
    return {
      tree: [api.tree({ path: `${OLD}/tree`, source: join(folder, 'tree'), delete: true })],
      download: [
        api.download({
          to: `${NEW}/download`,
          source: { url: `${URL}/files/one` },
          sha256: hash('sha256', 'one\n'),
        }),
      ],
      archive: [api.archive({ to: `${NEW}/archive`, source: { path }, sha256 })],
      git: [api.git({ repo: '/srv/origin', path: '/srv/host/behind', ref: 'main' })],
      fetchFile: [api.fetchFile({ path: '/srv/host/motd', to: join(folder, 'fetched') })],
    };
  }),
  'tasks-system': typesCase(() => ({
    cron: [api.cron({ file: `${OLD}/cron`, name: 'report', schedule: '@daily', run: 'new' })],
    authorizedKey: [api.authorizedKey({ user: 'root', key: KEY })],
    sysctl: [api.sysctl({ name: 'vm.swappiness', value: 10 })],
    firewall: [api.firewall({ port: 8080, from: '192.0.2.0/24' })],
    alternative: [api.alternative({ name: 'pager', link: `${OLD}/pager`, path: '/srv/host/motd' })],
    mount: [api.mount({ path: `${NEW}/mount`, source: 'tmpfs', type: 'tmpfs' })],
    timezone: [api.timezone({ name: 'Europe/Paris' })],
    hostname: [api.hostname({ name: 'shop' })],
    group: [api.group({ name: 'shop', gid: 2000 })],
    user: [
      api.user({ name: 'shop', uid: 2000, group: 'shop', createHome: false }),
      api.user({ name: 'gone', state: 'absent' }),
    ],
    service: [
      api.service(
        { name: 'new', state: 'started', enabled: true },
        { notify: [api.restart('app'), api.reload('old')] },
      ),
    ],
  })),
  'tasks-packages': typesCase(() => ({
    packageRepository: [
      api.packageRepository({
        name: 'new',
        url: `${URL}/signed-new`,
        key: join(FIXTURES[1] ?? '', 'signed/key.asc'),
      }),
    ],
    packageLists: [api.packageLists()],
    packages: [
      api.packages({ names: ['new', 'newer'], state: 'latest' }),
      api.packages({ names: ['removed'], state: 'absent' }),
    ],
    packageFiles: [api.packageFiles({ files: [source('local_1_all.deb')] })],
    packageUpgrade: [api.packageUpgrade()],
    packageAutoremove: [api.packageAutoremove()],
    pip: [api.pip({ virtualenv: `${NEW}/venv`, names: ['app'], python: '/srv/bin/python3' })],
  })),
  'tasks-commands': typesCase(() => ({
    check: [api.check(condition)],
    until: [api.until({ ...condition, within: 5 })],
    waitForPort: [api.waitForPort({ port: 8080 })],
    debug: [api.debug('a message')],
    fail: [api.fail('an ignored failure', { ignoreFailure: true })],
    command: [api.command({ run: sh`echo ${"it's"} >${NEW}/command`, creates: `${NEW}/command` })],
    action: [
      api.action(
        { title: 'log', run: sh`echo "$NAME"` },
        { env: { NAME: 'shop' }, notify: api.requireReboot },
      ),
    ],
    flushHandlers: [api.flushHandlers()],
    http: [
      api.http({ url: `${URL}/files/one` }),
      api.http({ url: `${URL}/files/one`, method: 'POST', json: { a: 1 } }),
    ],
    compose: [
      api.file({
        path: `${NEW}/compose.yaml`,
        content: '{"name":"shop","services":{"web":{"image":"shop:1"}}}',
      }),
      api.file({ path: `${NEW}/.env`, content: 'RELEASE=1\n' }),
      api.compose({ path: NEW }),
    ],
    // The stand-in fails.
    reboot: [api.reboot({ within: 5 }, { ignoreFailure: true })],
  })),
  'tasks-postgres': typesCase(
    () => ({
      postgresRole: [
        postgres.postgresRole({ name: 'shop', password: secret('k7-example') }),
        postgres.postgresRole({ name: 'reports' }),
      ],
      postgresDatabase: [postgres.postgresDatabase({ name: 'shop', owner: 'shop' })],
      postgresExtension: [postgres.postgresExtension({ name: 'pg_trgm', database: 'shop' })],
      postgresSchema: [postgres.postgresSchema({ name: 'billing', database: 'shop', owner: 'shop' })],
      postgresSql: [
        postgres.postgresSql({
          database: 'shop',
          sql: 'CREATE TABLE plans ()',
          unless: "SELECT FROM pg_tables WHERE tablename = 'plans'",
        }),
      ],
      postgresOwner: [postgres.postgresOwner({ database: 'shop', owner: 'shop' })],
      postgresPrivileges: [
        postgres.postgresPrivileges({
          role: 'reports',
          database: 'shop',
          objects: 'tables',
          privileges: ['SELECT'],
        }),
      ],
      postgresSetting: [postgres.postgresSetting({ name: 'work_mem', value: '16MB' })],
      postgresHba: [
        postgres.postgresHba({
          rules: [
            {
              type: 'host',
              database: 'shop',
              user: 'shop',
              address: '192.0.2.0/24',
              method: 'scram-sha-256',
            },
          ],
        }),
      ],
      postgresPrimary: [postgres.postgresPrimary({ replicas: [] })],
    }),
    { given: POSTGRES },
  ),
  // There is no second server, so the task fails.
  'tasks-postgres-replica': typesCase(
    () => ({
      postgresReplica: [
        postgres.postgresReplica(
          { primary: { host: '127.0.0.1', port: 1, user: 'replicator' } },
          { ignoreFailure: true },
        ),
      ],
    }),
    { given: POSTGRES },
  ),
};
