// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the code of playbooks
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { Workplace } from './command.ts';

/** A project whose second play writes the file `out`. */
interface Project {
  /** The expression for the content of `out`. */
  readonly content?: string;
  /** In place of `content`. */
  readonly task?: string;
  /** In place of `content`: the text of a template. */
  readonly jinja?: string;
  /** The code before the playbook. */
  readonly head?: string;
  /** More keys of the play. */
  readonly play?: string;
  /** The text of `group_vars/all.yml`. */
  readonly yaml?: string;
  /** The variables on the host's line of the INI inventory. */
  readonly ini?: string;
  readonly extra?: string;
  readonly files?: Readonly<Record<string, string>>;
}

const SWITCH = "vars.reset ? 'on' : 'off'";
const IF = '{% if reset %}on{% else %}off{% endif %}';
const ROLE = {
  head: "const role = t.defineRole({ name: 'r', defaults: 'defaults/main.yml', tasks: [] });",
  play: 'roles: [role()],',
  files: { 'defaults/main.yml': 'reset: true\n' },
};
const BUNDLE = {
  head: "import { readFileSync } from 'node:fs'; const level = process.env.TS_PLAY_NOT_SET ? 1 : 2;",
  files: { 'app.js': 'x===undefined?NaN:1' },
};
const PASSWORD = "const password = t.secret('k7-example-only');";

/** The rule, a part of its message, and what `out` has if the play allows the rule. */
const REFUSED: Readonly<Record<string, readonly [Project, rule: string, message: RegExp, allowed: string]>> =
  {
    'an unset environment variable': [
      { content: '`DB=${process.env.TS_PLAY_NOT_SET}`' },
      'undefined-in-text',
      /site\.mjs:\d+/,
      'DB=undefined',
    ],
    'an unset key beside the word in another string': [
      { head: "const db = {}, js = 'if (x === undefined) y();';", content: '`DB=${db.host}`' },
      'undefined-in-text',
      /has become "undefined"/,
      'DB=undefined',
    ],
    'an unset environment variable in code that reads files': [
      { ...BUNDLE, content: "'DB=' + process.env.TS_PLAY_NOT_SET + readFileSync('app.js', 'utf8')[0]" },
      'undefined-in-text',
      /has become "undefined"/,
      'DB=undefinedx',
    ],
    'Jinja in a string': [
      { yaml: 'port: 80', content: "'{{ port | int }}'" },
      'jinja-in-text',
      /vars\.port/,
      '{{ port | int }}',
    ],
    'Jinja with a filter and an unset variable': [
      { content: "'{{ port | default(80) }}'" },
      'jinja-in-text',
      /vars\.port/,
      '{{ port | default(80) }}',
    ],
    'a template as the source of a file': [
      { jinja: '{{ port }}', task: "t.file({ path: out, source: 'out.j2' })" },
      'jinja-in-text',
      /out\.j2.*template\(\)/,
      '{{ port }}',
    ],
    'a placeholder in quotes': [{ content: "'${vars.port}'" }, 'source-text', /backticks/, '${vars.port}'],
    'a version in the code': [
      { head: 'const release = 1.10;', content: '`${release}`' },
      'source-text',
      /'1\.10'/,
      '1.1',
    ],
    'a version in the inventory': [
      { yaml: 'release: 1.10', content: '`${vars.release}`' },
      'variable-value',
      /"1\.10"/,
      '1.1',
    ],
    'a version in a template': [
      { ini: 'release=1.10', jinja: '{{ release }}' },
      'variable-value',
      /"1\.10"/,
      '1.1',
    ],
    'a number with a leading zero': [
      { yaml: 'zip: 01234', jinja: '{{ zip }}' },
      'variable-value',
      /quote/,
      '1234',
    ],
    'the text false of -e in code': [
      { extra: 'reset=false', content: SWITCH },
      'variable-value',
      /"reset": false/,
      'on',
    ],
    'the text no of INI in a destructured variable': [
      { ini: 'reset=no', content: "(({ reset: wipe }) => (wipe && 'on') || 'off')(vars)" },
      'variable-value',
      /write False/,
      'on',
    ],
    'the text false as the argument of a function': [
      {
        ini: 'reset=false',
        head: "const state = (is) => (is ? 'on' : 'off');",
        content: "state(vars['reset'])",
      },
      'variable-value',
      /is the text "false"/,
      'on',
    ],
    'the text false through a reference': [
      { yaml: 'reset: "{{ wipe }}"', extra: 'wipe=false', content: SWITCH },
      'variable-value',
      /reset .*is the text "false"/,
      'on',
    ],
    'the text no through two references in a map': [
      {
        yaml: 'app: { reset: "{{ clean }}" }\nclean: "{{ wipe }}"',
        extra: 'wipe=no',
        content: "vars.app.reset ? 'on' : 'off'",
      },
      'variable-value',
      /app\.reset .*is the text "no"/,
      'on',
    ],
    'the text false under a computed key': [
      { ini: 'db_reset=false', content: "vars[`${'db'}_reset`] ? 'on' : 'off'" },
      'variable-value',
      /db_reset .*is the text "false"/,
      'on',
    ],
    'the text false under a key from a list': [
      { extra: 'wipe=false', content: "['wipe'].filter((key) => vars[key]).join()" },
      'variable-value',
      /wipe .*is the text "false"/,
      'wipe',
    ],
    'the text false in an object that had a constant': [
      {
        extra: 'reset=false',
        head: 'const local = { reset: false };\nconst state = (local) => (local.reset ? "on" : "off");',
        content: 'state({ reset: vars.reset })',
      },
      'variable-value',
      /is the text "false"/,
      'on',
    ],
    'the text true in a comparison with a boolean': [
      { extra: 'tls=true', content: "vars.tls === true ? 'on' : 'off'" },
      'variable-value',
      /tls .*is the text "true".*"tls": true/,
      'off',
    ],
    'a statement of Jinja in a string': [
      { yaml: 'reset: true', content: `'${IF}'` },
      'jinja-in-text',
      /\{% if reset %\}.*vars\.reset/,
      IF,
    ],
    'Jinja with a misspelled variable': [
      { yaml: 'http_port: 80', content: "'{{ htp_port }}'" },
      'jinja-in-text',
      /\{\{ htp_port \}\}.*vars\.http_port/,
      '{{ htp_port }}',
    ],
    'a misspelled variable in a joined list': [
      { yaml: 'release: a', content: "['/srv', vars.relase].join('/')" },
      'unknown-variable',
      /relase .*did you mean "release"/,
      '/srv/',
    ],
    'a misspelled variable in JSON': [
      { yaml: 'dbhost: a', content: 'JSON.stringify({ host: vars.dbhots })' },
      'unknown-variable',
      /dbhots .*did you mean "dbhost"/,
      '{}',
    ],
    'a version through a reference in a map': [
      { yaml: 'app: { tag: "{{ release }}" }', ini: 'release=1.10', content: '`${vars.app.tag}`' },
      'variable-value',
      /"1\.10"/,
      '1.1',
    ],
    'a text that does not fit a boolean': [
      { yaml: 'reset: false', extra: 'reset=flase', content: SWITCH },
      'variable-value',
      /-e reset does not fit .* a boolean/,
      'on',
    ],
    'a text that a number would change': [
      { yaml: 'tag: 1.9', extra: 'tag=1.10', content: '`${vars.tag}`' },
      'variable-value',
      /"tag": "…"/,
      '1.10',
    ],
    'an option among the arguments': [
      { task: "t.file({ path: out, content: 'x', notify: [] })" },
      'unknown-key',
      /move it to the second argument/,
      'x',
    ],
    'an unknown key of a play': [{ play: "team: 'a',", content: "'x'" }, 'unknown-key', /"team"/, 'x'],
    'a misnamed file of variables': [
      { files: { 'group_vars/Web.yml': 'port: 1\n' }, content: "'x'" },
      'ignored-vars-file',
      /rename it to .*group_vars\/web\.yml/,
      'x',
    ],
    'a secret as an argument': [
      { head: PASSWORD, task: "t.action({ title: 't', run: t.sh`expr length ${password} >${out}` })" },
      'secret-argument',
      /stdin or env/,
      '15\n',
    ],
    'a secret as an argument in a script of the module': [
      {
        head: `${PASSWORD} const run = t.sh\`expr length \${password} >\${out}\`;`,
        task: "t.action({ title: 't', run })",
      },
      'secret-argument',
      /stdin or env/,
      '15\n',
    ],
    'a misspelled -e variable': [
      { extra: 'relase=2', content: "vars.release ?? 'old'" },
      'unused-extra-var',
      /did you mean "release"/,
      'old',
    ],
    'a login in varsFiles': [
      { play: "varsFiles: ['login.yml'],", files: { 'login.yml': 'ansible_user: ops\n' }, content: "'x'" },
      'ignored-login',
      /move it to the inventory/,
      'x',
    ],
  };

/** Errors that only a repair removes. */
const WRONG: Readonly<Record<string, readonly [Project, message: RegExp]>> = {
  'the text false in a condition of a template': [{ extra: 'reset=false', jinja: IF }, /reset \| bool/],
  'the text off in a ternary': [{ ini: 'reset=off', jinja: '{{ reset | ternary(1, 2) }}' }, /reset \| bool/],
  'the text no through a reference in a condition of a template': [
    { yaml: 'app: { reset: "{{ wipe }}" }', extra: 'wipe=no', jinja: '{{ 1 if app.reset else 0 }}' },
    /app\.reset \| bool/,
  ],
  'an encoded mask': [{ head: PASSWORD, content: 'btoa(`app:${password}`)' }, /would encode \*\*\*/],
  'an ambiguous mode': [{ task: "t.file({ path: out, content: 'x', mode: 0o770 })" }, /'0770'/],
  'a misspelled key': [{ task: "t.file({ path: out, content: 'x', folow: true })" }, /did you mean "follow"/],
};

const WRITTEN: Readonly<Record<string, readonly [Project, out: string]>> = {
  'a boolean from -e in code': [{ yaml: 'reset: true', extra: 'reset=false', content: SWITCH }, 'off'],
  'a boolean from -e in a template': [{ ini: 'reset=True', extra: 'reset=no', jinja: IF }, 'off'],
  'a boolean from -e in place of an alias': [
    { yaml: 'reset: "{{ wipe }}"\nwipe: true', extra: 'reset=false', content: SWITCH },
    'off',
  ],
  'a boolean from INI': [{ yaml: 'reset: true', ini: 'reset=false', content: SWITCH }, 'off'],
  "a boolean in place of a role's default": [{ ...ROLE, ini: 'reset=off', jinja: IF }, 'off'],
  'a boolean that a schema declares': [
    {
      play: "vars: { type: 'object', properties: { reset: { type: 'boolean' } } },",
      extra: 'reset=no',
      jinja: IF,
    },
    'off',
  ],
  'a number and a list from -e': [
    {
      yaml: 'port: 80\nnames: [a]',
      extra: 'port=8080 names=["b","c"]',
      content: '`${vars.port + 1} ${vars.names[1]}`',
    },
    '8081 c',
  ],
  'a version from INI in place of a text': [
    { yaml: 'tag: "1.9"', ini: 'tag=1.10', content: 'vars.tag' },
    '1.10',
  ],
  'the text no as a text': [
    { ini: 'root=no', content: '`PermitRootLogin ${vars.root ?? "yes"}`' },
    'PermitRootLogin no',
  ],
  'the text false in a comparison': [
    { extra: 'reset=false', content: "vars.reset === 'true' ? 'on' : 'off'" },
    'off',
  ],
  'the text false in a template that prints or converts it': [
    { ini: 'reset=false', jinja: '{{ reset }} {{ 1 if reset | bool else 0 }}' },
    'false 0',
  ],
  'the text false that code prints, copies or passes on': [
    {
      yaml: 'env: { DEBUG: "{{ reset }}" }',
      ini: 'reset=false',
      head: 'const show = (all, key) => `${all[key]}`;\nconst copy = (all) => structuredClone({\na: 1,\n...all,\n});',
      content: "[show(vars, 'reset'), `${copy(vars).reset}`, JSON.stringify(vars.env)].join()",
    },
    'false,false,{"DEBUG":"false"}',
  ],
  'a version beside a computed key': [{ yaml: 'release: 1.10\nab: x', content: "vars['a' + 'b']" }, 'x'],
  'a template that is copied as a template': [
    {
      jinja: '{{ port }}',
      task: "t.file({ path: out + '.copy.j2', source: 'out.j2' }), t.file({ path: out, content: 'x' })",
    },
    'x',
  ],
  'the templates of Mustache and Go with unknown names': [
    { content: '\'{{name}} {{#a}}{{b.c}}{{/a}} {{ now | date "2006" }} {{ env "A" | default "b" }}\'' },
    '{{name}} {{#a}}{{b.c}}{{/a}} {{ now | date "2006" }} {{ env "A" | default "b" }}',
  ],
  'a quoted no in a condition': [{ yaml: 'root: "no"', jinja: '{% if root %}{{ root }}{% endif %}' }, 'no'],
  'unused variables': [
    { yaml: 'release: 1.10\nzip: 0123', ini: 'reset=false', extra: 'build=7', content: "'x'" },
    'x',
  ],
  'a version that only unrelated files name': [
    {
      yaml: 'ver: 1.10',
      content: "'x'",
      files: { 'other.j2': '{{ ver }}', 'other.yml': 'image: "app:{{ ver }}"' },
    },
    'x',
  ],
  'the text off beside a constant of the same name': [
    {
      extra: 'gzip=off',
      head: "const local = { gzip: true }; const suffix = local.gzip ? '.gz' : '';",
      content: '`${vars.gzip}${suffix}`',
    },
    'off.gz',
  ],
  'the text true in comparisons with both types': [
    { extra: 'tls=true', content: "vars.tls === true || vars.tls === 'true' ? 'on' : 'off'" },
    'on',
  ],
  'a boolean from -e in a comparison with true': [
    { yaml: 'tls: false', extra: 'tls=true', content: "vars.tls === true ? 'on' : 'off'" },
    'on',
  ],
  'the templates of Liquid and Grafana with other names': [
    { yaml: 'instances: 2', content: "'{% if page %}{{instance}}{% endif %}'" },
    '{% if page %}{{instance}}{% endif %}',
  ],
  'optional variables with similar names': [
    {
      yaml: 'db_host_rw: a\napp_id: b',
      content: 'JSON.stringify({ ro: vars.db_host_ro, id: vars.app_id, gid: vars.app_gid })',
    },
    '{"id":"b"}',
  ],
  'amounts and modes': [
    {
      yaml: 'cpus: 2.0\nmode: 0644',
      head: 'const ratio = 1.50;',
      content: '`${vars.cpus} ${ratio} ${vars.mode}`',
    },
    '2 1.5 644',
  ],
  'similar variables': [{ yaml: 'db_host_rw: a', content: 'vars.db_host_ro ?? vars.db_host_rw' }, 'a'],
  'the templates of Go, Prometheus, Helm and GitHub': [
    {
      yaml: 'template: a\nenv: b',
      content: '\'{{ .State }} {{ $labels.env }} {{ template "a" . }} ${{ env.A }}\'',
    },
    '{{ .State }} {{ $labels.env }} {{ template "a" . }} ${{ env.A }}',
  ],
  'JavaScript in a string': [{ content: '`if (x === undefined) y(${1});`' }, 'if (x === undefined) y(1);'],
  'JavaScript from a file': [
    { ...BUNDLE, content: "`${level}: ${readFileSync('app.js', 'utf8')}`" },
    '2: x===undefined?NaN:1',
  ],
  'a secret in the environment': [
    {
      head: PASSWORD,
      task: 't.action({ title: \'t\', run: t.sh`expr length "$P" >${out}` }, { env: { P: password } })',
    },
    '15\n',
  ],
};

describe('a value that is known to be wrong @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ inProcess: true });
  });
  afterEach(() => place.dispose());

  /** @returns the content of `out`, and whether the first play has run */
  async function play(project: Project, allow?: string) {
    const { content, jinja, head = '', play: keys = '', yaml = '', ini = '', extra, files } = project;
    const task =
      project.task ??
      (jinja ? "t.template({ path: out, source: 'out.j2' })" : `t.file({ path: out, content: ${content} })`);
    for (const name of ['group_vars', 'defaults']) mkdirSync(place.path(name), { recursive: true });
    rmSync(place.path('out'), { force: true });
    place.write({
      hosts: `[web]\none ansible_connection=local ${ini}\n`,
      'group_vars/all.yml': `${yaml}\n`,
      'out.j2': jinja ?? '',
      'site.mjs': `import * as t from 'ts-play';
const out = process.cwd() + '/out';
${head}
export default t.definePlaybook({ plays: [
  { name: 'first', hosts: 'web', tasks: [t.file({ path: out + '.first', content: '' })] },
  { name: 'second', hosts: 'web', ${keys} ${allow ? `allow: ['${allow}'],` : ''} tasks: ({ vars }) => [${task}] },
] });`,
      ...files,
    });
    const { code, stdout, stderr } = await place.run(
      'site.mjs',
      '-i',
      'hosts',
      ...(extra ? ['-e', extra] : []),
    );
    const out = existsSync(place.path('out')) ? readFileSync(place.path('out'), 'utf8') : undefined;
    return { state: [code, existsSync(place.path('out.first')), out], output: stdout + stderr };
  }

  for (const [title, [project, rule, message, allowed]] of Object.entries(REFUSED))
    it(`stops the run before any change, unless it is allowed: ${title}`, async () => {
      const { state, output } = await play(project);
      assert.deepEqual(state, [1, false, undefined], output);
      assert.match(output, message);
      assert.match(output, new RegExp(`allow: \\['${rule}'\\]`));
      const again = await play(project, rule);
      assert.deepEqual(again.state, [0, true, allowed], again.output);
    });

  for (const [title, [project, message]] of Object.entries(WRONG))
    it(`stops the run before any change: ${title}`, async () => {
      const { state, output } = await play(project);
      assert.deepEqual(state, [1, false, undefined], output);
      assert.match(output, message);
    });

  for (const [title, [project, out]] of Object.entries(WRITTEN))
    it(`is not found in ${title}`, async () => {
      const { state, output } = await play(project);
      assert.deepEqual(state, [0, true, out], output);
    });

  it('plans although an unused variable of -e refers to an unset variable', async () => {
    await play({ content: "'x'", files: { 'extra.yml': 'unused: "{{ unset }}"\n' } });
    const { code, stderr } = await place.run(
      'plan',
      'site.mjs',
      '-i',
      'hosts',
      '-e',
      '@extra.yml',
      '-o',
      'p.json',
    );
    assert.equal(code, 0, stderr);
  });

  it('rejects Jinja in the vars of an Ansible role', async () => {
    mkdirSync(place.path('roles/r/tasks'), { recursive: true });
    const { state, output } = await play({
      head: "import { ansibleRole } from 'ts-play/ansible';",
      play: "roles: [ansibleRole('r', { vars: { url: 'http://{{ site }}' } })],",
      files: { 'roles/r/tasks/main.yml': '- debug: { var: url }\n' },
      content: "'x'",
    });
    assert.deepEqual(state, [1, false, undefined], output);
    assert.match(output, /vars\.url of the role r.*jinja-in-text/s);
  });

  it('fails the host before a task that follows a result', async () => {
    const read = "t.action({ title: 'read', run: t.sh`echo {}` })";
    const write = '(result) => [t.file({ path: out, content: `DB=${JSON.parse(result.stdout).db}` })]';
    const { state, output } = await play({ task: `t.withResult(${read}, ${write})` });
    assert.deepEqual(state, [2, true, undefined], output);
    assert.match(output, /undefined-in-text/);
  });
});
