// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are the code of playbooks
import { chance, pick, type Random, shuffled } from '../oracle/random.ts';

/** Only the passwords of a case begin with this. */
export const PASSWORD = 'Zq7x';

/** A project whose `site.mjs` exports a function from a target folder to a playbook. */
export interface Project {
  readonly files: Readonly<Record<string, string>>;
  readonly inventory: string;
  /** The file with the variables, which may be encrypted. */
  readonly varsFile: string;
}

const CODE = [
  'vars.password',
  '`password=${vars.password}\\n`',
  'JSON.stringify(vars.users)',
  'JSON.stringify([vars.words, vars.options, vars.enabled, vars.port])',
  'JSON.stringify([vars.active, vars.next_port, vars.alias])',
  'vars.users.map((user) => (user.state === "absent" ? "drop" : "make")).join()',
  'vars.users.map((user) => `${user.name}:${user.password}`).join(" ")',
  'vars.users[0].password',
  'vars.users[0].name.toUpperCase()',
  'String(vars.users.indexOf(vars.users[0]))',
  'vars.words.map((word) => typeof word).join()',
  'String(vars.words.includes("true"))',
  'vars.url',
  '`${vars.service} in ${vars.env} on ${vars.port}`',
  '"workshop"',
];
const JINJA = [
  '{{ password }}',
  'env={{ env }}\nport={{ port }}\npassword={{ password }}',
  '{{ url | upper }} {{ next_port + 1 }}',
  '{% for user in active %}{{ user.name }} {{ user.uid + 1 }} {{ user.password | b64encode }}{% endfor %}',
  '{{ users | to_json }} {{ options | to_nice_yaml }} {{ words }}',
  "{{ users | map(attribute='state') | unique | sort | join(',') }} {{ 'true' in words }}",
  "{{ users | groupby('state') | map('first') | list }} {{ users | items2dict(key_name='name', value_name='uid') }}",
  '{{ enabled | bool }} {{ port | int + 1 }} {{ password is string }} {{ password | length }} {{ users[0].name[1:] }}',
];
/** Each task writes to `path`. */
const TASKS: readonly ((value: string, more: string) => string)[] = [
  (value, more) => `file({ path, content: ${value}${more} })`,
  (value, more) => `line({ path, line: (${value}).trim(), create: true${more} })`,
  (value, more) => `textBlock({ path, content: ${value}, create: true${more} })`,
  (value, more) =>
    `iniSetting({ path, section: 's', key: 'k', value: (${value}).trim(), create: true${more} })`,
  (value) => `action({ title: 'copy', run: sh\`umask 077; printf '%s\\n' \${${value}} | tee \${path}\` })`,
];

/** The name of each file that the role writes says whether it exists before the run (`old`), and whether its task sets a `mode`. */
export function randomProject(
  random: Random,
  library: string,
): Project & { readonly existing: readonly string[] } {
  const form = pick(random, ['files', 'files', 'defaults', 'play']);
  const varsFile = pick(random, ['group_vars/all.yml', 'group_vars/all.yml', 'hosts.yml', 'hosts.ini']);
  const names: string[] = [];
  const files: Record<string, string> = {};
  const tasks = shuffled(random, [...CODE, ...JINJA])
    .slice(0, 6)
    .map((value, index) => {
      const mode = pick(random, ['', '', '0644', '0640', 'u=rw,go=r']);
      const more = mode && `, mode: '${mode}'`;
      const name = `${pick(random, ['shop', 'production', 'anna'])}-${index}${chance(random, 0.25) ? '-old' : ''}${JINJA.includes(value) ? '-template' : ''}${mode && '-mode'}`;
      names.push(name);
      if (JINJA.includes(value)) files[`${index}.j2`] = `${value}\n`;
      const task = JINJA.includes(value)
        ? `template({ path, source: '${index}.j2'${more} })`
        : pick(random, TASKS)(value, more);
      return `((path) => ${task})(folder + '/${name}')`;
    });
  const defaults = JSON.stringify({
    users: pick(random, [[], [{ name: '', state: '', uid: 0, password: '' }]]),
    words: pick(random, [[], ['']]),
    password: pick(random, ['changeme', null]),
    ...{
      options: {},
      enabled: false,
      port: 0,
      active: [],
      next_port: null,
      alias: null,
      url: '',
      env: '',
      service: '',
    },
  });
  // Most of the encrypted values are not credentials.
  const code = `allow: ['guessed-mode'], tasks: ({ vars }) => [${tasks.join(',\n')}]`;
  const role = `roles: [defineRole({ name: 'app', defaults: ${form === 'files' ? "'defaults.yml'" : defaults}, ${code} })()]`;
  files['defaults.yml'] = defaults;
  files['site.mjs'] =
    `import { action, defineRole, file, iniSetting, line, sh, template, textBlock } from '${library}';
export default (folder) => ({ plays: [{ name: 'p', hosts: 'all', ${form === 'play' ? code : role} }] });`;
  return {
    files: { ...files, ...inventoryFiles(random, varsFile, form !== 'defaults') },
    inventory: varsFile === 'hosts.ini' ? varsFile : 'hosts.yml',
    varsFile,
    existing: names.filter((name) => name.includes('old')),
  };
}

function inventoryFiles(random: Random, varsFile: string, isLoose: boolean): Record<string, string> {
  const password = () => PASSWORD + pick(random, ['abcd', " it's", '"$x\\y', 'é***1']);
  const values = {
    ansible_connection: 'local',
    ansible_become: 'no',
    env: 'production',
    service: 'shop',
    users: ['anna', 'bert'].map((name, uid) => ({
      name,
      uid,
      state: pick(random, ['present', 'absent']),
      password: password(),
    })),
    words: shuffled(random, ['123', 'true', 'null', '[1]', '3.10', '', 'word']).slice(0, 3),
    options: { nested: { token: password(), limit: 5 } },
    password: password(),
    enabled: isLoose ? pick(random, ['yes', 'no', true]) : true,
    port: isLoose ? pick(random, ['8080', 8080]) : 8080,
  };
  const templates = {
    active: "{{ users | selectattr('state', 'eq', 'present') | list }}",
    next_port: '{{ port | int + 1 }}',
    alias: '{{ users[0].state }}',
    url: 'db://{{ users[0].name }}:{{ password }}@db',
  };
  const [vars, plain] = chance(random, 0.5) ? [{ ...values, ...templates }, {}] : [values, templates];
  const ini = Object.entries(vars).map(([name, value]) => `${name}=${JSON.stringify(value)}\n`);
  const texts: Readonly<Record<string, string>> = {
    'hosts.ini': `here\n[all:vars]\n${ini.join('')}`,
    'hosts.yml': JSON.stringify({ all: { hosts: { here: null }, vars } }),
  };
  return {
    'hosts.yml': 'all: { hosts: { here: } }',
    'host_vars/here.yml': JSON.stringify(plain),
    [varsFile]: texts[varsFile] ?? JSON.stringify(vars),
  };
}
