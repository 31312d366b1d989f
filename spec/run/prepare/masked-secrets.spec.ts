// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are the code of playbooks
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { type Playbook, type PlayError, parseInventory, run } from '../../../lib/index.ts';
import { sharedValue } from '../../../lib/util/shared.ts';
import { Workplace } from '../../cli/command.ts';

/** The lines of the generated playbook that have the code of a case. */
const TOP = 5;
const TASKS = 6;
const HOSTS =
  "all: { hosts: { here: { ansible_connection: local, motd: '*** Hi ***', pin: !secret 'a***b' } } }";
const write = (content: string) => `file({ path, content: ${content} })`;

describe('a secret that is converted to a string @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
    place.write({ 'url.j2': 'url={{ url }}\n', 'banner.j2': "# *** Managed ***\n{{ '*' * 6 }}\n" });
  });
  afterEach(() => {
    place.dispose();
    sharedValue('secret-conversions.1', () => new Map()).clear();
    sharedValue('late-warnings.1', () => ({ every: new Map() })).every.clear();
  });

  const source = (library: string, tasks: string, top = '') =>
    `import { action, debug, defineTask, file, line, secret, secretEnv, secretJoin, secretJson, secretYaml, sh, template, withResult } from '${library}';
    import YAML from '${import.meta.resolve('yaml')}';
    import { format } from 'node:util';
    const password = secret('k7-example'), path = '${place.path('out')}';
    ${top}
    export default { plays: [{ name: 'p', hosts: 'all', tasks: async ({ name, vars }) => [${tasks}] }] };`;

  async function deploy(tasks: string, top?: string) {
    place.write({
      'site.mjs': source(new URL('../../../dist/lib/index.js', import.meta.url).href, tasks, top),
    });
    const { default: playbook }: { default: Playbook } = await import(place.path('site.mjs'));
    const warnings: string[] = [];
    const errors = await run(playbook, {
      inventory: parseInventory(HOSTS, 'hosts.yml'),
      onEvent: (event) => event.type === 'warning' && warnings.push(event.text),
    }).then(
      (result) => JSON.stringify(result.errors),
      (error: PlayError) => `${error.what} ${error.why}`,
    );
    const written = existsSync(place.path('out')) ? readFileSync(place.path('out'), 'utf8') : undefined;
    return { errors, warnings, written };
  }

  const REFUSED: readonly (readonly [form: string, tasks: string, top?: string])[] = [
    ['a template literal', write('`p=${password}\\n`')],
    ['a concatenation', write("'p=' + password")],
    ['String', write('String(password)')],
    ['replace', write("'p=@'.replace('@', password)")],
    ['util.format', write("format('p=%s', password)")],
    ['secret(String())', write('secret(String(password))')],
    ['JSON', write('JSON.stringify({ password })')],
    ['JSON inside secret()', write('secret(JSON.stringify({ password }))')],
    ['nested YAML', write('YAML.stringify({ a: { b: [{ c: { password } }] } })')],
    ['a query string', write('String(new URLSearchParams({ password }))')],
    ['a constant', write('text'), 'const text = `p=${password}`; await null;'],
    ['a task at the top of the file', 'task', `const task = ${write('`p=${password}`')};`],
    ['a string made before an await', write('await Promise.resolve(`p=${password}`)')],
    ['a string inside sh', 'action({ title: "a", run: sh`echo ${`p=${password}`} >${path}` })'],
    ['a string inside secret``', write('secret`a ${`p=${password}`}`')],
    ['a list inside secret``', write('secret`a ${[password, password]}`')],
    ['a string inside secretJson', write('secretJson({ url: `u:${password}@h` })')],
    ['joined secrets', write('["A", "B", "C"].map((key) => secret`${key}=${password}\\n`).join("")')],
    ['a script as a string', write('String(sh`echo ${password}`)')],
    ['an environment', 'action({ title: "a", run: sh`echo "$P" >${path}`, env: { P: `${password}` } })'],
    ['a handler', 'file({ path, content: "" }, { notify: { name: "h", script: sh`: ${`${password}`}` } })'],
    ['a variable of a template', 'template({ path, source: "url.j2", vars: { url: `u:${password}@h` } })'],
    ['a file that also has a banner', write('`# *** Managed ***\\npassword: ${password}\\n`')],
  ];
  for (const [form, tasks, top] of REFUSED)
    it(`is refused with its line in ${form}`, async () => {
      const { errors, written } = await deploy(tasks, top);
      assert.match(errors, new RegExp(`instead of a secret.*site\\.mjs:${top ? TOP : TASKS}\\b`));
      assert.equal(written, undefined);
    });

  const WARNED: typeof REFUSED = [
    ['base64', write('Buffer.from(`u:${password}`).toString("base64")')],
    ['btoa', write('btoa(password)')],
    ['an encoded constant', write('text'), 'const text = Buffer.from(`${password}`).toString("hex");'],
    [
      'the apply of a task type',
      'own({})',
      'const own = defineTask({ name: "own", always: true, title: () => "own", fact: () => ({ name: "f", script: sh`:`, parse() {} }), diff: () => [{ what: "run" }], apply: () => sh`: ${`${password}`}` });',
    ],
  ];
  for (const [form, tasks, top] of WARNED)
    it(`gets one warning with its line in ${form}`, async () => {
      const { warnings } = await deploy(tasks, top);
      assert.deepEqual(
        warnings.map((text) => /site\.mjs:(\d+): .* instead of a secret/.exec(text)?.[1]),
        [String(top ? TOP : TASKS)],
      );
    });

  const BANNERS: readonly (readonly [origin: string, tasks: string, text: string])[] = [
    ['the code', write('"***\\n# ****** A ******\\n"'), '***\n# ****** A ******\n'],
    ['a template literal', write('`*** ${name} ***`'), '*** here ***'],
    ['repeat', write('"*".repeat(6)'), '******'],
    ['the inventory', write('vars.motd'), '*** Hi ***'],
    ['the value of a secret', write('secret`p=${vars.pin}`'), 'p=a***b'],
    ['a template', 'template({ path, source: "banner.j2" })', '# *** Managed ***\n******\n'],
    [
      'the output of a host',
      `withResult(action({ title: "a", run: sh\`printf aaa | tr a '\\052'\` }), ({ stdout }) => [${write('stdout.trim()')}])`,
      '***',
    ],
  ];
  for (const [origin, tasks, text] of BANNERS)
    it(`for a message does not forbid asterisks from ${origin}`, async () => {
      const { errors, written } = await deploy(
        `debug(message), ${tasks}`,
        'const message = `${password} ${password}`;',
      );
      assert.equal(written, text, errors);
    });

  const ADVISED: readonly (readonly [tasks: string, text: string])[] = [
    [write('secret`key=${password}`'), 'key=k7-example'],
    [write('secretJoin(["a", secret`b=${password}`], "\\n")'), 'a\nb=k7-example'],
    [write('secretJson({ password }, 0)'), '{"password":"k7-example"}\n'],
    [write('secretYaml({ password })'), 'password: "k7-example"\n'],
    [write('secretEnv({ P: password })'), 'P=k7-example\n'],
    [write('secret(btoa(password.reveal()))'), 'azctZXhhbXBsZQ=='],
    ['debug({ password }), line({ path, line: password, create: true })', 'k7-example\n'],
  ];
  for (const [tasks, written] of ADVISED)
    it(`is not reported for ${tasks}`, async () => {
      assert.deepEqual(await deploy(tasks), { errors: '[]', warnings: [], written });
    });

  it('is not reported if the console converts it', async () => {
    const library = new URL('../../../dist/lib/index.js', import.meta.url).href;
    const tasks = 'action({ title: "a", run: sh`: ${password}` })';
    place.write({
      'hosts.yml': HOSTS,
      'site.mjs': source(library, tasks, 'console.log("p=%s %j", password, password);'),
    });
    const { stdout, stderr } = await place.run('site.mjs', '-i', 'hosts.yml');
    assert.match(stdout + stderr, /p=\*\*\* "\*\*\*"/);
    assert.doesNotMatch(stdout + stderr, /instead of a secret/);
  });
});
