// What to write in place of the names of Ansible's modules, options and keywords.
import { didYouMean } from '../../util/text/nearest.ts';

/** Each row has names, what they stand for, and the entry of the reference that describes that. */
type Rows = readonly (readonly [names: string, ours: string, topic?: string])[];

interface Remedy {
  readonly text: string;
  /** The name of our task type, option or key. */
  readonly topic: string | undefined;
}

function find(rows: Rows, name: string): Remedy | undefined {
  const row = rows.find(([names]) => names.split(' ').includes(name));
  return row && { text: row[1], topic: row[2] };
}

/** The remedy for the name of a module, as it may be imported. */
export function forModule(name: string): string | undefined {
  return moduleRemedy(name)?.text;
}

/** As {@link forModule}, with its topic. */
export function moduleRemedy(name: string): Remedy | undefined {
  const rows: Rows = [
    ['apt dnf yum package pkg', "packages({ names: ['nginx'] })", 'packages'],
    [
      'apt_repository apt_key yum_repository rpm_key',
      'packageRepository({ name, url, key })',
      'packageRepository',
    ],
    [
      'copy',
      'file({ path, source }) or file({ path, content }), or tree({ path, source }) for a folder',
      'file',
    ],
    ['synchronize', 'tree({ path, source })', 'tree'],
    ['lineinfile line_in_file', 'line({ path, match, line })', 'line'],
    ['blockinfile block_in_file', 'textBlock({ path, content })', 'textBlock'],
    ['ini_file', 'iniSetting({ path, section, key, value })', 'iniSetting'],
    ['shell script raw exec', 'command({ run: sh`…`, creates }) or action({ title, run: sh`…` })', 'command'],
    ['systemd systemd_service', "service({ name, state: 'started', enabled: true })", 'service'],
    ['get_url', 'download({ source, to })', 'download'],
    ['unarchive', 'archive({ source, to })', 'archive'],
    ['fetch', 'fetchFile({ path, to })', 'fetchFile'],
    ['uri', 'http({ url })', 'http'],
    ['ufw firewalld iptables', 'firewall({ port })', 'firewall'],
    ['wait_for', 'waitForPort({ port }), or until({ … }) for other conditions', 'waitForPort'],
    ['assert', "check({ that, probe, holds }), or condition && fail('…')", 'check'],
    ['slurp', 'await query(defineFact({ name, script, parse })) in an async function of tasks'],
    ['setup gather_facts', 'tasks: ({ facts }) => [ … ]', 'tasks'],
    ['set_fact', 'const name = value'],
    ['register', '...withResult(task, ({ code, stdout }) => [ … ])'],
    ['include_tasks import_tasks include_role import_role', 'an import of its file'],
    ['meta', 'flushHandlers() or resetConnection()', 'flushHandlers'],
    ['postgresql_db', 'postgresDatabase({ name, owner })', 'postgresDatabase'],
    ['postgresql_user postgresql_membership', 'postgresRole({ name, password, memberOf })', 'postgresRole'],
    ['postgresql_ext postgresql_lang', 'postgresExtension({ name, database })', 'postgresExtension'],
    ['postgresql_privs', 'postgresPrivileges({ role, database, objects, privileges })', 'postgresPrivileges'],
    ['postgresql_set postgresql_alter_system', 'postgresSetting({ name, value })', 'postgresSetting'],
    ['postgresql_pg_hba', 'postgresHba({ rules })', 'postgresHba'],
    ['postgresql_schema', 'postgresSchema({ name, database, owner })', 'postgresSchema'],
    ['postgresql_owner', 'postgresOwner({ database, owner })', 'postgresOwner'],
    [
      'postgresql_query postgresql_script postgresql_table postgresql_idx postgresql_sequence postgresql_tablespace postgresql_copy postgresql_slot postgresql_publication postgresql_subscription',
      'postgresSql({ database, sql, unless })',
      'postgresSql',
    ],
    [
      'postgresql_info postgresql_ping postgresql_user_obj_stat_info',
      'await query(postgresRows({ database, sql })) in an async function of tasks',
      'postgresRows',
    ],
  ];
  const ours = find(rows, snake(name));
  return ours && { ...ours, text: `write ${ours.text}` };
}

/** The remedy for a key of a task's arguments, of its options or of a play. @param known the keys that the object may have */
export function forKey(key: string, known: readonly string[]): string | undefined {
  return keyRemedy(key, known)?.text ?? didYouMean(key, known);
}

/** As {@link forKey}, with its topic, and without the correction of typos. */
export function keyRemedy(key: string, known: readonly string[]): Remedy | undefined {
  const name = snake(key);
  // The first one that the object has.
  const renamed: Rows = [
    ['dest', 'path to'],
    ['src', 'source to'],
    ['url remote_url', 'source'],
    ['name pkg package', 'names title'],
    ['cmd command shell script job', 'run'],
    ['chdir', 'cwd'],
    ['environment', 'env'],
    ['regexp regex search_regex', 'match'],
    ['replace', 'with'],
    ['block', 'content'],
    ['option gpgkey signed_by key_url', 'key'],
    ['version', 'ref'],
    ['checksum', 'sha256'],
    ['fstype', 'type'],
    ['opts key_options', 'options'],
    ['minute hour day month weekday special_time', 'schedule'],
    ['status_code', 'status'],
    ['extra_opts extra_args', 'args'],
    ['install_recommends', 'recommends'],
    ['force', 'update'],
    ['no_log', 'secret'],
    ['ignore_errors', 'ignoreFailure'],
    ['delegate_to', 'on'],
    ['run_once', 'once'],
    ['become_user', 'as become'],
    ['timeout async', 'timeLimit within'],
    ['max_fail_percentage', 'maxFailed'],
  ];
  const ours =
    known.find((each) => each.toLowerCase() === name.replaceAll('_', '')) ??
    find(renamed, name)
      ?.text.split(' ')
      .find((each) => known.includes(each));
  if (ours !== undefined) return { text: `write ${ours} in its place`, topic: ours };
  const others: Rows = [
    ['when', 'put the condition before the task: isNeeded && file({ … })'],
    ['register', 'write ...withResult(task, ({ code, stdout }) => [ … ])'],
    ['loop with_items with_dict with_list', 'write items.map((item) => file({ … }))'],
    ['retries delay until', 'write retry: { attempts: 3, delay: 5 } in the second argument', 'retry'],
    ['become', 'set it in the play, in a block, or in the second argument of a task'],
    [
      'changed_when failed_when',
      'put changedWhen or failedWhen into the first argument of command or action',
    ],
    ['handlers listen', "name the handler in the task's second argument: { notify: restart('nginx') }"],
    ['gather_facts', 'remove it: facts are read when they are used'],
    ['pre_tasks', 'set preTasks in the play'],
    ['post_tasks', 'put them at the end of tasks, after flushHandlers()'],
    ['ignore_unreachable', 'set ignoreUnreachable: true in the play'],
    ['environment', 'write env in the play, in a block, or in the second argument of a task'],
    ['vars_files', 'set varsFiles in the play or in a role'],
    ['remote_user', 'set remoteUser in the play'],
    ['connection', 'set ansible_connection in the inventory'],
    ['remote_src', "write source: { onHost: '/path' }"],
    ['validate_certs', 'write insecure: true to accept any certificate'],
    ['cache_valid_time', 'add the task packageLists({ maxAge }) before it'],
    ['daemon_reload', 'notify daemonReload in the task that writes the unit'],
    ['append', 'remove it: groups are added, unless onlyGroups is true'],
    ['recurse', 'write directory({ path, recurse: true })', 'directory'],
    ['age', 'filter the result of find by mtime'],
    ['args', 'put its keys into the first argument'],
  ];
  return find(others, name);
}

function snake(name: string): string {
  return name.replaceAll(/[A-Z]/g, '_$&').toLowerCase();
}
