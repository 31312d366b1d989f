import {
  block,
  command,
  definePlay,
  definePlaybook,
  fail,
  file,
  http,
  line,
  link,
  packages,
  reload,
  restart,
  secretEnv,
  service,
  sh,
  stat,
  template,
  tree,
  user,
  type VarsOf,
} from 'ts-play';
import { artifact, build, release } from './build.ts';
import { database } from './database.ts';
import { vars } from './vars.ts';

const NGINX_SITE = '/etc/nginx/conf.d/shop.conf';
const releasePath = `/srv/shop/releases/${release}`;

const appEnv = ({ app_port, db_address, db_password }: VarsOf<typeof vars>) => ({
  PORT: app_port,
  PGHOST: db_address,
  PGUSER: 'shop',
  PGPASSWORD: db_password,
});

const balancer = definePlay({
  name: 'balancer',
  hosts: 'balancer',
  become: true,
  anyErrorsFatal: true,
  tasks: [
    packages({ names: 'nginx', updateCache: true }),
    // The key is encrypted with the vault password, and arrives decrypted.
    file({ source: 'tls/shop.key', path: '/etc/nginx/shop.key', mode: '0600' }, { notify: reload('nginx') }),
    file({ source: 'tls/shop.crt', path: '/etc/nginx/shop.crt' }, { notify: reload('nginx') }),
    template({ source: 'templates/nginx.conf.j2', path: NGINX_SITE }, { notify: reload('nginx') }),
    service({ name: 'nginx', state: 'started', enabled: true }),
  ],
});

// The previous release is still serving during this play, so migrations must be compatible with it.
const upload = definePlay({
  name: 'upload',
  hosts: 'web',
  become: true,
  anyErrorsFatal: true,
  vars,
  tasks: ({ vars }) => [
    packages({ names: ['nodejs', 'postgresql-client', 'curl'], updateCache: true }),
    user({ name: 'shop', system: true, shell: '/usr/sbin/nologin' }),
    tree({ source: artifact, path: releasePath }),
    command(
      { run: sh`node migrate.js`, unless: sh`node migrate.js --check`, cwd: releasePath, env: appEnv(vars) },
      { title: 'migrate the database', as: 'shop', once: true },
    ),
  ],
});

const rollout = definePlay({
  name: 'rollout',
  hosts: 'web',
  become: true,
  serial: 1,
  vars,
  tasks: async ({ address, vars, query }) => {
    const { linkTarget: previous } = await query(stat('/srv/shop/current'));
    const notify = restart('shop');
    const server = `server ${address}:${vars.app_port} max_fails=0`;
    const setUpstream = (title: string, entry: string) =>
      vars.balancer_hosts.map((on) => [
        line({ path: NGINX_SITE, match: server, line: `  ${entry};` }, { title, on }),
        service({ name: 'nginx', state: 'reloaded' }, { on }),
      ]);
    const activate = (path: string) => [
      link({ path: '/srv/shop/current', to: path }, { notify }),
      service({ name: 'shop', state: 'started', enabled: true }),
      http(
        { url: `http://localhost:${vars.app_port}/health`, within: 10, every: 0.2 },
        { title: 'health check' },
      ),
    ];
    const deploy = [
      file({ path: '/etc/shop.env', content: secretEnv(appEnv(vars)) }, { notify }),
      file({ source: 'files/shop.service', path: '/etc/systemd/system/shop.service' }, { notify }),
      activate(releasePath),
    ];
    // Only a switch between two releases takes the host out of the balancer.
    if (previous === undefined || previous === releasePath) return deploy;
    return block({
      tasks: [setUpstream('leave the balancer', `${server} down`), deploy],
      rescue: [activate(previous), fail(`release ${release} failed, and was rolled back`)],
      always: setUpstream('rejoin the balancer', server),
    });
  },
});

export default definePlaybook({
  description: 'Builds the application in app/, and deploys it to one web host at a time.',
  plays: [build, database, balancer, upload, rollout],
});
