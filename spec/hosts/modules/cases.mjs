// @ts-check
// The tasks that both programs run, in this order. Later ones use what earlier ones have made.

/**
 * @typedef {object} Case
 * @property {string} module
 * @property {Record<string, unknown>} args
 * @property {string} [as] the user that runs it
 * @property {string} [on] the host that runs it
 * @property {readonly string[]} [varies] fields of the result, at any depth, that differ between equal hosts
 * @property {boolean} [fails] it is meant to fail
 */

/** Logs in, and becomes other users with sudo. */
export const LOGIN = 'ops';
/** Both twins delegate to this host. */
export const THIRD = 'hadoop003';
const DIR = '/srv/twin';
const SSH_KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g';

/** Removes what the tasks make, and gives them what they start from. */
export const PREPARE = `cd /
systemctl start postgresql mariadb; systemctl disable --now twin
crontab -r -u twin; userdel -rf twin; groupdel twin; update-alternatives --remove-all twin; dpkg --purge --force-hold hello
echo purge | debconf-communicate twin; sysctl net.ipv4.tcp_fin_timeout=60; git config --system --unset core.editor
rm -rf ${DIR} /home/${LOGIN}/relative /srv/origin /etc/sudoers.d/twin /etc/sysctl.d/twin.conf /etc/security/limits.d/twin.conf
set -e
hba=/etc/postgresql/15/main/pg_hba.conf; cp -n $hba /root/pg_hba.conf; cat /root/pg_hba.conf >$hba
runuser -u postgres -- psql -v ON_ERROR_STOP=1 -c 'drop database if exists shop' -c 'drop role if exists shop' \\
  -c 'alter system reset all' -c 'select pg_reload_conf()'
mariadb -e 'drop database if exists shop; drop user if exists shop@localhost; drop role if exists reader; set global max_connections = 151'
mkdir -p ${DIR} && cd ${DIR}
printf 'a = 1\\nb = 2\\n' >old.conf
echo '<site><port>80</port></site>' >site.xml
cp /bin/true tool
mkdir logs && echo one >logs/a && echo two >logs/b && touch -d @1700000000 logs/*
export GIT_AUTHOR_DATE='1700000000 +0000' GIT_COMMITTER_DATE='1700000000 +0000'
git init -q -b main /srv/origin && cd /srv/origin && echo hello >README && git add . &&
  git -c user.name=twin -c user.email=twin@example.org commit -qm first
printf '[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/twin.service`;

/** Prints all that the tasks may change, without what is random, such as keys and salts, and without each program's own folder. */
export const STATE = `cd /; export LC_ALL=C.UTF-8
find ${DIR} /home /etc/sudoers.d -regex '.*/\\.git\\|/home/[a-z]*/\\.\\(ansible\\|cache\\)' -prune -o -printf '%p %y %m %u:%g %l\\n' | sort
grep -rI '' ${DIR} --exclude-dir=.git --exclude-dir=keys --exclude=htpasswd | sort
grep -r '' /home/twin/.ssh /etc/sudoers.d/twin /etc/sysctl.d/twin.conf /etc/security/limits.d /var/spool/cron/crontabs/twin | grep -v ':#'
cut -d '$' -f 1-2 ${DIR}/htpasswd; getent passwd twin; getent group twin; id twin
getfacl -p ${DIR}/old.conf; getfattr -d ${DIR}/old.conf; getcap ${DIR}/tool; tar tzf ${DIR}/keys/all.tgz
dpkg --get-selections hello; readlink /etc/alternatives/twin; dpkg-divert --list '*twin*'
echo 'get twin/question' | debconf-communicate; git -C ${DIR}/clone rev-parse HEAD; git config --system --list
systemctl is-active twin; systemctl is-enabled twin; sysctl net.ipv4.tcp_fin_timeout
openssl req -in ${DIR}/keys/site.csr -noout -subject -verify; ssh-keygen -lf ${DIR}/keys/id | cut -d ' ' -f 1,3-
runuser -u postgres -- pg_dumpall --no-role-passwords | grep -v '^--\\|restrict '; grep -v '^#' /etc/postgresql/*/main/pg_hba.conf
grep -h '' /var/lib/postgresql/*/main/postgresql.auto.conf
PGPASSWORD=twin-password psql -h 127.0.0.1 -U shop -Atc 'select current_user' shop
mariadb-dump --skip-comments --databases shop; mariadb -Ne 'show grants for shop@localhost; show grants for reader; select @@max_connections'
:`;

/** @type {(prefix: string, common?: Partial<Case>) => (name: string, args: Case['args'], more?: Partial<Case>) => Case} */
const collection = (prefix, common) => (name, args, more) => ({
  module: `${prefix}${name}`,
  args,
  ...common,
  ...more,
});
const builtin = collection('ansible.builtin.');
const posix = collection('ansible.posix.');
const general = collection('community.general.');
const crypto = collection('community.crypto.');
const postgres = collection('community.postgresql.postgresql_', { as: 'postgres' });
const mysql = collection('community.mysql.mysql_');
const NEW_KEY = { varies: ['fingerprint', 'public_key', 'public_key_fingerprints'] };
const SURROUNDINGS = 'pwd; id; umask; echo $HOME $USER $LOGNAME; locale charmap; printf "a\\rb"';
const socket = { login_unix_socket: '/run/mysqld/mysqld.sock' };
const inShop = { login_db: 'shop' };

/** @type {readonly Case[]} */
export const CASES = [
  builtin('group', { name: 'twin', gid: 4000 }),
  builtin('user', {
    name: 'twin',
    uid: 4000,
    group: 'twin',
    groups: ['users'],
    comment: 'Zoë "$HOME" \\ 双',
  }),
  builtin('file', { path: `${DIR}/keys`, state: 'directory', mode: '0750', owner: 'twin' }),
  builtin('lineinfile', { path: `${DIR}/old.conf`, regexp: '^a =', line: "a = '`id`' %s" }),
  builtin('blockinfile', { path: `${DIR}/block.conf`, block: 'one\n\ttwo\n', create: true }),
  builtin('replace', { path: `${DIR}/old.conf`, regexp: '^b = (\\d)$', replace: 'b = \\1\\1' }),
  builtin('stat', { path: `${DIR}/old.conf` }),
  builtin('find', { paths: DIR, patterns: ['old.*'] }),
  builtin('slurp', { src: `${DIR}/old.conf` }),
  builtin('getent', { database: 'passwd', key: 'twin' }),
  builtin('cron', { name: 'report', user: 'twin', minute: '5', job: 'date +\\%F' }),
  builtin('known_hosts', {
    path: `${DIR}/known_hosts`,
    name: 'a.example.org',
    key: `a.example.org ${SSH_KEY}`,
  }),
  builtin('git', { repo: '/srv/origin', dest: `${DIR}/clone` }),
  builtin(
    'get_url',
    { url: `file://${DIR}/block.conf`, dest: `${DIR}/fetched`, mode: '0640' },
    { varies: ['src'] },
  ),
  builtin('apt', { name: 'hello' }, { varies: ['stdout', 'stdout_lines', 'cache_update_time'] }),
  builtin('dpkg_selections', { name: 'hello', selection: 'hold' }),
  builtin('debconf', { name: 'twin', question: 'twin/question', vtype: 'string', value: 'yes' }),
  builtin('systemd', { name: 'twin', state: 'started', enabled: true }, { varies: ['status'] }),
  builtin('expect', { command: "sh -c 'printf name:; read a; echo got $a'", responses: { 'name:': 'twin' } }),
  // What a module inherits.
  ...[{}, { as: LOGIN }, { as: 'postgres' }].map((user) =>
    builtin('expect', { command: `sh -c '${SURROUNDINGS}'`, responses: {} }, user),
  ),
  builtin('file', { path: 'relative', state: 'directory' }),
  builtin('slurp', { src: '/etc/hostname' }, { on: THIRD }),
  builtin('stat', { path: '/etc/shadow' }, { on: THIRD, as: 'plain' }),
  builtin('ping', { data: 'Zoë' }),
  builtin('wait_for', { port: 5432 }),
  builtin('package_facts', {}),
  posix('acl', {
    path: `${DIR}/old.conf`,
    entity: 'twin',
    etype: 'user',
    permissions: 'rw',
    state: 'present',
  }),
  posix('authorized_key', { user: 'twin', key: `${SSH_KEY} twin` }),
  posix('sysctl', { name: 'net.ipv4.tcp_fin_timeout', value: '31', sysctl_file: '/etc/sysctl.d/twin.conf' }),
  posix('mount', {
    path: `${DIR}/mnt`,
    src: 'tmpfs',
    fstype: 'tmpfs',
    state: 'present',
    fstab: `${DIR}/fstab`,
  }),
  // A short name that is a redirect, as a user without privileges.
  {
    module: 'ini_file',
    args: { path: `${DIR}/keys/a.ini`, section: 's', option: 'k', value: 'ü' },
    as: 'twin',
  },
  general('xml', { path: `${DIR}/site.xml`, xpath: '/site/port', value: '8080' }),
  general('htpasswd', { path: `${DIR}/htpasswd`, name: 'twin', password: 'twin-password' }),
  general('archive', { path: [`${DIR}/logs/a`, `${DIR}/logs/b`], dest: `${DIR}/keys/all.tgz` }),
  general('xattr', { path: `${DIR}/old.conf`, key: 'twin', value: 'yes' }),
  general('capabilities', { path: `${DIR}/tool`, capability: 'cap_net_raw+ep' }),
  general('alternatives', { name: 'twin', link: '/usr/local/bin/twin', path: `${DIR}/tool` }),
  general('pam_limits', {
    domain: 'twin',
    limit_type: 'soft',
    limit_item: 'nofile',
    value: '4096',
    dest: '/etc/security/limits.d/twin.conf',
  }),
  general('sudoers', { name: 'twin', user: 'twin', commands: ['/bin/true'] }),
  general('cronvar', { name: 'MAILTO', value: 'root', user: 'twin' }),
  general('git_config', { name: 'core.editor', value: 'vi', scope: 'system' }),
  crypto('openssl_privatekey', { path: `${DIR}/keys/site.key`, type: 'Ed25519' }, NEW_KEY),
  crypto(
    'openssl_csr',
    { path: `${DIR}/keys/site.csr`, privatekey_path: `${DIR}/keys/site.key`, common_name: 'a.example.org' },
    NEW_KEY,
  ),
  crypto('openssh_keypair', { path: `${DIR}/keys/id`, type: 'ed25519', comment: 'twin' }, NEW_KEY),
  postgres('user', { name: 'shop', password: 'twin-password' }),
  postgres('db', { name: 'shop', owner: 'shop' }),
  postgres('schema', { ...inShop, name: 'sales', owner: 'shop' }),
  postgres('ext', { ...inShop, name: 'citext' }),
  postgres('query', { ...inShop, query: 'create table if not exists sales.items as select 1.5 as price' }),
  postgres('privs', { ...inShop, roles: 'shop', schema: 'sales', objs: 'items', privs: 'SELECT' }),
  postgres('set', { name: 'work_mem', value: '8MB' }),
  postgres('pg_hba', {
    dest: '/etc/postgresql/15/main/pg_hba.conf',
    contype: 'host',
    source: '192.0.2.0/24',
    method: 'md5',
  }),
  mysql('db', { ...socket, name: 'shop', encoding: 'utf8mb4' }),
  mysql('user', { ...socket, name: 'shop', password: 'twin-password', priv: 'shop.*:SELECT,INSERT' }),
  mysql('role', { ...socket, name: 'reader', priv: 'shop.*:SELECT' }),
  mysql('query', {
    ...socket,
    ...inShop,
    query: ['create table if not exists items (id int)', 'select 1 as one'],
  }),
  mysql('variables', { ...socket, variable: 'max_connections', value: '77' }),
  builtin('lineinfile', { path: `${DIR}/none`, line: 'a' }, { fails: true }),
  postgres('query', { query: 'select * from none' }, { fails: true }),
];
