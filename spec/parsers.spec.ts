// Damaged input for each of our own parsers. `SEED=7 ROUNDS=20000 npm run spec -- spec/parsers.spec.ts` tries other and more.
import assert from 'node:assert/strict';
import { Writable } from 'node:stream';
import { SshConfig } from '../lib/connection/ssh/config/config.ts';
import { htmlPage } from '../lib/extras/html-report/api.ts';
import { loadInventory, PlayError } from '../lib/index.ts';
import { selectHosts } from '../lib/inventory/patterns/patterns.ts';
import { eventLine, headLine } from '../lib/journal/format.ts';
import { Progress } from '../lib/journal/progress.ts';
import { readRun } from '../lib/journal/read.ts';
import { junitReport } from '../lib/report/junit.ts';
import { createReporter } from '../lib/report/reporter.ts';
import { supported } from '../lib/template/evaluate.ts';
import { Workplace } from './cli/command.ts';
import { below, chance, oneOf, pick, type Random, seeded, several } from './oracle/random.ts';
import { oddTexts } from './support/odd-text.ts';
import { RECORDINGS } from './support/recorded-events.ts';
import { START } from './support/recorded-run.ts';
import { resultOf } from './template/support.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const ROUNDS = Number(process.env['ROUNDS'] ?? 300);

const WORDS = [
  '__proto__',
  'constructor',
  '99999999999999999999',
  '-1',
  '\\U99999999',
  '\\N{x}',
  '(',
  ')',
  '\ud800',
];
const INI = `solo:2222 a=1 b="x y" c='[1, {"k": (2.0, "\\x41")}]'
[web]
web[01:03].example ansible_host=192.0.2.1 # comment
db-[a:c:2] [::1]=1
[web:vars]
url={{ inventory_hostname }}:80
ansible_group_priority=2
[site:children]
web
`;
const SSH_CONFIG = `Host web* !web9
  HostName %h.example
  Port=2222
  IdentityFile "~/my key"
  ProxyJump ann@[::1]:22,gate
  ConnectTimeout 1m30s
Match originalhost web1,db? !user root
  StrictHostKeyChecking accept-new
Match all
  User ann
`;
const PATTERNS = [
  'web:&site:!solo',
  'web[0:1],db-?',
  '~(?i)web\\d{2}(?P<x>\\.)',
  'w[a-f]*[-1]',
  'all,[::1]:22',
];
const TEMPLATES = [
  '{% for k, v in db.items() if v %}{{ loop.index }}{{ k[1:-1] }}{% else %}-{% endfor %}',
  "{% set a, b = 1, '\\x41' %}{% if a < 2 %}{{ '%05.1f' % a ~ b }}{% elif b %}{# c #}{% endif %}",
  "{{ users | map(attribute='name') | join(',') | regex_replace('(?P<a>n+)', '\\g<a>') }}{% raw %}{{{% endraw %}",
];
const VALUES =
  `name port ratio on none empty words numbers db users pw missing -1 0 1e999 10**9 [] {} [[]] [none] '(' '%' '\\9'
'\ud800' 'constructor' '*a' 'http://[' {'toString':1}`.split(/\s/);

function damaged(random: Random, text: string): string {
  return several(random, 3, () => random()).reduce((now, where) => {
    const at = Math.floor(where * now.length);
    const inserted = oneOf(random, [
      () => '',
      () => oddTexts(1, random).join(''),
      () => pick(random, WORDS),
      () => now.slice(at, at + 1 + below(random, 4)).repeat(chance(random, 0.1) ? 3000 : 2),
    ]);
    return now.slice(0, at) + inserted + now.slice(at + below(random, 4));
  }, text);
}

/** An operation with arguments of any type. */
function expression(random: Random): string {
  const value = () => `(${pick(random, VALUES)})`;
  const args = several(random, 4, value).slice(1).join();
  return oneOf(random, [
    () => `${value()} | ${pick(random, supported.filters)}(${args})`,
    () => `${value()} is ${pick(random, supported.tests)}(${args})`,
    () => `${value()} ${pick(random, ['+', '*', '%', '//', '**', '<', 'in', '~'])} ${value()}`,
    () => `${value()}.${pick(random, ['split', 'zfill', 'get', 'index', 'replace', 'join'])}(${args})`,
    () =>
      pick(random, [
        `${value()}[${args.replaceAll(',', ':')}]`,
        `{${value()}: 1}`,
        `range(${args})`,
        `dict(${args})`,
      ]),
  ]);
}

/** A journal in which a line is missing or damaged, or a field has another value. */
function journal(random: Random): string {
  const events = pick(random, Object.values(RECORDINGS));
  const lines = [headLine(START), ...events.map((event, at) => eventLine({ at, event }))];
  const at = below(random, lines.length);
  const line = lines[at] ?? '';
  const others = [undefined, null, -1, 1e300, '', 'constructor', [], {}];
  const replace = (_: string, value: unknown) =>
    chance(random, 0.1) ? others[below(random, others.length)] : value;
  lines[at] = oneOf(random, [
    () => pick(random, lines),
    () => damaged(random, line),
    () => JSON.stringify(JSON.parse(line), replace) ?? '',
  ]);
  return `${lines.join('\n')}\n`;
}

describe('a parser gives a result or an input error @full', function () {
  this.timeout(ROUNDS * 300);
  const place = new Workplace();
  after(() => place.dispose());

  /** @param file receives the text, and errors must name it; errors of other parsers get their place from the caller */
  async function fuzz(make: (random: Random) => string, read: (input: string) => unknown, file?: string) {
    const random = seeded(SEED);
    const wrong = new Map<string, string>();
    const ends = new Set<string>();
    for (let round = 0; round < ROUNDS * (file ? 1 : 10); round += 1) {
      const text = make(random);
      if (file) place.write({ [file]: text });
      try {
        await read(file ? place.path(file) : text);
        ends.add('result');
      } catch (error) {
        const isInput = error instanceof PlayError && error.kind === 'input';
        if (isInput && `${error.where.file} ${error.what}`.includes(file ?? '')) ends.add('error');
        else wrong.set(String(error).slice(0, 100), `round ${round}: ${text.slice(0, 300)}`);
      }
    }
    assert.deepEqual([...wrong], []);
    assert.equal(ends.size, 2, 'all inputs had the same end');
  }

  it('for templates', () => fuzz((random) => damaged(random, pick(random, TEMPLATES)), resultOf));

  it('for filters, tests and operators', () => fuzz((random) => `{{ ${expression(random)} }}`, resultOf));

  it('for INI', () => {
    const read = async (file: string) =>
      [...(await loadInventory(file)).hosts.values()].map(({ vars }) => ({ ...vars }));
    return fuzz((random) => damaged(random, INI), read, 'hosts.ini');
  });

  it('for patterns', async () => {
    place.write({ 'good.ini': INI });
    const inventory = await loadInventory(place.path('good.ini'));
    await fuzz(
      (random) => damaged(random, pick(random, PATTERNS)),
      (text) => selectHosts(text, inventory),
    );
  });

  it('for ssh_config', () => {
    const read = (file: string) => new SshConfig(file).for('web1', { ignored: [] });
    return fuzz((random) => damaged(random, SSH_CONFIG), read, 'ssh_config');
  });

  it('for journals, also when they are shown', () => {
    const show = async (file: string) => {
      const run = await readRun(file, '');
      const stdout = new Writable({ write: (_chunk, _encoding, done) => done() });
      const reporter = await createReporter('plain', {
        stdout,
        stderr: stdout,
        verbosity: 3,
        colour: false,
        diff: true,
      });
      const progress = new Progress();
      try {
        for (const { event } of run.events) {
          reporter.onEvent(event);
          progress.take(event);
        }
      } finally {
        await reporter.end();
      }
      return [htmlPage(run), junitReport(run)];
    };
    return fuzz(journal, show, '1.ndjson');
  });
});
