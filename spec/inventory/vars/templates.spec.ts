import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Vars } from '../../../lib/inventory/inventory.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { parseExtraVars, withExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import {
  guardVars,
  inPlaybook,
  numberWarnings,
  readableVars,
  withoutTemplates,
} from '../../../lib/inventory/vars/templates.ts';
import { formatError, PlayError } from '../../../lib/util/errors.ts';
import { Secret } from '../../../lib/util/secrets/secret.ts';

function varsOf(text: string): Vars {
  const [host] = parseInventory(text, 'hosts.yml').hosts.values();
  assert.ok(host);
  return host.vars;
}

function errorOf(read: () => unknown): PlayError {
  try {
    read();
  } catch (error) {
    assert.ok(error instanceof PlayError, String(error));
    assert.equal(error.kind, 'input');
    return error;
  }
  throw new Error('no error');
}

const site = parseInventory(
  `all:
  vars:
    domain: example.org
    port: 80
    url: "http://{{ inventory_hostname }}.{{ domain }}:{{ port }}"
    next_port: "{{ port + 1 }}"
    peers: "{{ groups['web'] | difference([inventory_hostname]) }}"
    urls: "{{ groups['web'] | map('extract', hostvars, 'url') | list }}"
    version: 2.0
    package: "app-{{ version }}-{{ 3 / 1 }}.tar.gz"
    short: "{{ inventory_hostname_short }} {{ group_names | join(' ') }}"
    list:
      - plain
      - deep: ["x", "{% if port %}b{% endif %}"]
    raw: !unsafe "{{ literal }}"
    mixed: [!unsafe "{{ a }}", { b: "{{ port }}", c: !unsafe "{{ c }}" }]
    braces: "a { b } { { c"
    base: &base { a: "{{ port }}", b: 1 }
    merged: { <<: *base, b: 2 }
    ansible_host: "{{ inventory_hostname }}.{{ domain }}"
  children:
    web:
      hosts:
        web1.dc: { port: 8080, pw: 'a{{ secret }}' }
        web2:
`,
  'hosts.yml',
);
const [web1, web2] = [...site.hosts.values()].map((host) => host.vars);
assert.ok(web1 && web2);

describe('a template in a variable', () => {
  it('is evaluated with the variables of the host, and keeps the type', () => {
    assert.equal(web2['url'], 'http://web2.example.org:80');
    assert.equal(web1['url'], 'http://web1.dc.example.org:8080');
    assert.equal(web1['next_port'], 8081);
    assert.equal(web1['ansible_host'], 'web1.dc.example.org');
  });

  it('can use the groups, the other hosts and their variables', () => {
    assert.deepEqual(web1['peers'], ['web2']);
    assert.equal(web1['short'], 'web1 web');
    assert.deepEqual(web2['urls'], [web1['url'], web2['url']]);
  });

  it('keeps the fraction of a number such as 2.0 in a text', () => {
    assert.equal(web1['version'], 2);
    assert.equal(web1['package'], 'app-2.0-3.0.tar.gz');
  });

  it('is found at any depth, and through aliases and merge keys', () => {
    assert.deepEqual(web2['list'], ['plain', { deep: ['x', 'b'] }]);
    assert.deepEqual(web2['merged'], { a: 80, b: 2 });
    assert.deepEqual(web1['base'], { a: 8080, b: 1 });
  });

  it('is literal text when it is marked !unsafe, or is no template', () => {
    assert.equal(web1['raw'], '{{ literal }}');
    assert.deepEqual(web2['mixed'], ['{{ a }}', { b: 80, c: '{{ c }}' }]);
    assert.equal(web1['braces'], 'a { b } { { c');
  });

  it('can use the inventory’s folder and files on the controller', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'templates-'));
    try {
      await writeFile(join(folder, 'motd'), 'hello\n\n');
      const file = join(folder, 'hosts.yml');
      const text = `all: { hosts: { a: { key: "{{ inventory_dir }}/key", motd: "{{ lookup('file', 'motd') }}", no: "{{ lookup('file', 'no') }}" } } }`;
      await writeFile(file, text);
      const vars = parseInventory(text, file).hosts.get('a')?.vars ?? {};
      assert.equal(vars['key'], join(folder, 'key'));
      assert.equal(vars['motd'], 'hello');
      assert.match(errorOf(() => vars['no']).what, /the file "no" of a lookup does not exist/);
      await mkdir(join(folder, 'files'));
      await writeFile(join(folder, 'files', 'motd'), 'of the playbook');
      const elsewhere = parseInventory(
        `all: { hosts: { a: { dir: "{{ playbook_dir }}", motd: "{{ lookup('file', 'motd') }}" } } }`,
        'x/hosts.yml',
      );
      const own = inPlaybook(elsewhere, folder).hosts.get('a')?.vars ?? {};
      assert.equal(own['dir'], folder);
      assert.equal(own['motd'], 'of the playbook');
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });

  const wrong = varsOf(`all:
  vars:
    url: "http://{{ name }}"
    uses: "{{ url }}/x"
    falls: "{{ url | default('none') }}"
    deep: { a: 1, b: [1, "{{ nope }}"] }
    one: "{{ two }}"
    two: "{{ three.x }}"
    three: { x: "{{ one }}" }
    self: "{{ self }}:/opt"
    fact: "{{ ansible_default_ipv4.address | default('127.0.0.1') }}"
    setting: "{{ ansible_port | default(22) }}"
    left_out: "{{ omit }}"
    mode: 0644
    text_mode: "0644"
    typo: "{{ hots }}"
    fine: 1
  hosts:
    web1:
      hosts_file: x
      hot: 1
`);

  it('that can’t be evaluated is an error with its place', () => {
    const error = errorOf(() => wrong['url']);
    assert.equal(error.what, 'the variable url can\'t be evaluated: "name" is not defined');
    assert.deepEqual(error.where, { host: 'web1', file: 'hosts.yml', line: 3, column: 10 });
    assert.equal(error.why, 'in {{ name }}');
    assert.deepEqual(errorOf(() => wrong['uses']).where, error.where);
    assert.deepEqual(errorOf(() => wrong['deep']).where, {
      host: 'web1',
      file: 'hosts.yml',
      line: 6,
      column: 26,
    });
    assert.match(errorOf(() => wrong['typo']).next ?? '', /did you mean "hot"/);
  });

  it('can have a default for a variable whose template uses an undefined one', () => {
    assert.equal(wrong['falls'], 'none');
    assert.equal(wrong['setting'], 22);
  });

  it('that refers to itself is an error with the path', () => {
    assert.match(errorOf(() => wrong['one']).what, /it refers to itself: one → two → three.x → one$/);
    assert.match(errorOf(() => wrong['self']).what, /self → self$/);
    const both = parseInventory(
      `all: { hosts: { a: { x: "{{ hostvars['b'].x }}" }, b: { x: "{{ hostvars['a'].x }}" } } }`,
      'hosts.yml',
    );
    assert.match(errorOf(() => both.hosts.get('a')?.vars['x']).what, /x → hostvars\['b'\]\.x → x$/);
  });

  it('is refused for what only a task knows, also with a default', () => {
    assert.match(errorOf(() => wrong['left_out']).what, /"omit" leaves out an argument of a task/);
  });

  it('is refused with the reason for each variable that Ansible sets during a run', () => {
    const reasons = {
      ansible_play_hosts: /is the list of hosts of a play.*use "groups"/s,
      ansible_play_hosts_all: /is the list of hosts of a play/,
      ansible_play_batch: /is the list of hosts of a play/,
      ansible_check_mode: /is an option of the run.*use "check" in a step of a role/s,
      ansible_limit: /is an option of the run/,
      omit: /remove the variable, or write a default value/,
      item: /belongs to the loop of a task/,
      role_path: /belongs to a play or a role/,
      ansible_version: /describes Ansible/,
      ansible_devices: /is a fact that ts-play does not read/,
    };
    for (const [name, reason] of Object.entries(reasons)) {
      const vars = varsOf(`all: { hosts: { a: { x: "{{ ${name} | default(1) }}" } } }`);
      assert.match(formatError(errorOf(() => vars['x'])), reason);
    }
  });

  it('is no error in a variable that is never read', () => {
    assert.equal(wrong['fine'], 1);
    assert.ok('url' in wrong);
    assert.deepEqual(Object.keys(withoutTemplates(wrong)), ['text_mode', 'fine', 'hosts_file', 'hot']);
    const names = Object.keys(readableVars(wrong));
    assert.deepEqual(names, ['falls', 'fact', 'setting', 'mode', 'text_mode', 'fine', 'hosts_file', 'hot']);
  });

  it('is not quoted in the error, because it may be secret', () => {
    const error = errorOf(() => web1['pw']);
    assert.match(formatError(error), /"secret" is not defined/);
    const open = errorOf(() => varsOf('all: { hosts: { a: { pw: "{{ x }}hunter2{{" } } }')['pw']);
    assert.doesNotMatch(formatError(open), /hunter2/);
  });

  it('reads one value of a map whose other values fail, also from within the map', () => {
    const vars = varsOf(`all: { hosts: { a: {
      map: { a: 1, b: "{{ x }}" }, own: { a: 2, b: "{{ own.a }}" }, one: "{{ map.a }}{{ map.b | d(3) }}", all: "{{ map }}" } } }`);
    assert.deepEqual([vars['one'], vars['own']], ['13', { a: 2, b: 2 }]);
    assert.match(errorOf(() => vars['all']).what, /map.b can't be evaluated: "x" is not defined/);
  });

  it('sees number keys in their order, and the name of the host as its address', () => {
    const vars = varsOf(
      'all: { hosts: { a: { map: { 443: "{{ ansible_host }}", 80: b }, x: "= {{ map }}" } } }',
    );
    assert.equal(vars['x'], "= {443: 'a', 80: 'b'}");
  });

  it('sees 1_000 as a string, with a warning', () => {
    const vars = varsOf('all: { hosts: { a: { n: 1_000, quoted: "2_000", x: "{{ n }}" } } }');
    assert.equal(vars['x'], '1_000');
    assert.match(numberWarnings(vars).join('\n'), /^n .* in Ansible 1_000 is a number.*$/);
  });

  it('counts only in the definition that wins', () => {
    const text =
      'all: { vars: { x: "{{ a }}", y: 1 }, children: { g: { vars: { x: 2, y: "{{ b }}" } } }, hosts: { h: } }\ng: { hosts: { h: } }';
    const won = varsOf(text);
    assert.equal(won['x'], 2);
    assert.equal(errorOf(() => won['y']).where.line, 1);
  });

  it('that uses a secret gives a secret', () => {
    const vars = guardVars(
      { pw: new Secret('hunter2') as unknown as string, url: 'amqp://app:{{ pw }}@mq', old: 'x' },
      new Map([['url', { file: 'f' }]]),
    );
    const url: unknown = vars['url'];
    assert.ok(url instanceof Secret);
    assert.equal(url.reveal(), 'amqp://app:hunter2@mq');
    const encrypted = guardVars(
      {
        url: new Secret('amqp://app:hunter2@{{ host }}') as unknown as string,
        wrong: new Secret("{{ 'hunter2' | nope }}") as unknown as string,
        host: 'mq',
      },
      new Map([
        ['url', { file: 'f' }],
        ['wrong', { file: 'f' }],
      ]),
    );
    assert.ok((encrypted['url'] as unknown) instanceof Secret);
    assert.doesNotMatch(formatError(errorOf(() => encrypted['wrong'])), /hunter2/);
  });

  it('can be a number with a leading zero, with a warning: Ansible has another one', () => {
    assert.equal(wrong['mode'], 644);
    assert.equal(wrong['text_mode'], '0644');
    assert.deepEqual(
      numberWarnings(varsOf('all: { hosts: { a: { m: [{ x: 0644 }], n: 07, o: 010, p: 089 } } }')),
      [
        'm (hosts.yml:1:31) is 644, but in Ansible 0644 is the octal number 420: quote a file mode or other string; write other numbers without the 0',
        'o (hosts.yml:1:50) is 10, but in Ansible 010 is the octal number 8: quote a file mode or other string; write other numbers without the 0',
        'p (hosts.yml:1:58) is 89, but in Ansible 089 is a string: quote a file mode or other string; write other numbers without the 0',
      ],
    );
  });

  it('is not shown in that warning if it is a credential', () => {
    const vars = varsOf('all: { hosts: { a: { db_password: 01234567, db: [{ token: 07654321 }] } } }');
    const warnings = numberWarnings(vars).join('\n');
    assert.match(warnings, /^db_password .*quote it\ndb .*quote it$/);
    assert.doesNotMatch(warnings, /\d{4}/);
  });

  it('can be a number with an exponent, with a warning: in Ansible it is a string, such as the hash of a commit', () => {
    assert.deepEqual(
      numberWarnings(varsOf('all: { hosts: { a: { commit: 1234e56, name: "1e3", x: 1.5 } } }')),
      [
        'commit (hosts.yml:1:30) is 1.234e+59, but in Ansible 1234e56 is a string: quote a string; write a number without the exponent',
      ],
    );
    assert.deepEqual(numberWarnings(varsOf('a x=1e3')), []);
  });

  describe('given with -e', () => {
    let folder = '';
    before(async () => {
      folder = await mkdtemp(join(tmpdir(), 'templates-'));
      await writeFile(join(folder, 'vars.yml'), 'a: 1\nb: "{{ a }}"\nd: "{{ nope }}"\n');
    });
    after(() => rm(folder, { recursive: true, force: true }));

    const inventory = parseInventory('all: { hosts: { h: { a: 0, b: own, c: "{{ a }}" } } }', 'hosts.yml');
    const given = async (...args: string[]) => {
      const { vars: extra } = await parseExtraVars(args, folder);
      const vars = withExtraVars(inventory, extra).hosts.get('h')?.vars;
      assert.ok(vars);
      return vars;
    };

    it('is evaluated for each host', async () => {
      assert.equal((await given('b={{ inventory_hostname }}-{{a}}'))['b'], 'h-0');
      assert.equal((await given('{ a: 1, b: "{{ a + 1 }}" }'))['b'], 2);
      assert.equal((await given('@vars.yml'))['b'], 1);
    });

    it('changes what the templates of the inventory see', async () => {
      assert.equal((await given('{ a: 5 }'))['c'], 5);
      assert.equal(inventory.hosts.get('h')?.vars['c'], 0);
    });

    it('is an error with its place when it can’t be evaluated', async () => {
      const text = await given('b={{ x }}');
      assert.equal(formatError(errorOf(() => text['b'])).split('\n')[1], '  at: host h, -e "b=…"');
      const file = await given('@vars.yml');
      assert.deepEqual(errorOf(() => file['d']).where, { host: 'h', file: 'vars.yml', line: 3, column: 4 });
    });

    it('can be overridden, and can be literal text', async () => {
      assert.equal((await given('b={{a}}', 'b=1'))['b'], '1');
      assert.equal((await given('c=1'))['c'], '1');
      assert.equal((await given('{ b: !unsafe "{{ a }}" }'))['b'], '{{ a }}');
    });
  });
});
