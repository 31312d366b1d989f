import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';
import { COMMANDS } from '../../lib/cli/commands.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { manualPages } from '../support/manual.ts';
import { Workplace } from './command.ts';

const TARGET = `[\\w/-]+\\.ts|(?:lab|vault|ansible) [a-z][a-z-]+|${COMMANDS.map(({ name }) => name).join('|')}`;
/** An option, argument or value. A comment, a pipe, `--` or the next command ends the command line. */
const WORD = String.raw`'[^'\n]*'|(?!--\s|ts-play )[^\s;,#|&>(](?:[^\s;,]|,(?=\S))*`;
const COMMAND = new RegExp(`ts-play (${TARGET})\\b((?: (?:${WORD}))*)`, 'g');

/** The string and template literals of a source file. An interpolated value becomes `VALUE`. */
function stringsIn(file: string): string[] {
  const source = readFileSync(join(packageRoot, file), 'utf8');
  if (!/ts-play |docs\//.test(source)) return [];
  const strings: string[] = [];
  new Visitor({
    Literal: ({ value }) => strings.push(String(value)),
    TemplateLiteral: ({ quasis }) => strings.push(quasis.map(({ value }) => value.cooked).join('VALUE')),
  }).visit(parseSync(file, source).program);
  return strings;
}

function allMessages(): string {
  return ['lib', 'roles', 'playbooks']
    .flatMap((top) =>
      readdirSync(join(packageRoot, top), { recursive: true }).map((file) => `${top}/${file}`),
    )
    .filter((file) => file.endsWith('.ts'))
    .flatMap(stringsIn)
    .join('\n');
}

function commandsIn(text: string) {
  return [...text.matchAll(COMMAND)].map(([line, target = '', rest = '']) => ({
    line,
    target,
    options:
      rest
        .replaceAll(/'.*?'/g, '')
        .match(/(?<= )--?\w[\w-]*/g)
        ?.filter((option) => !option.includes('VALUE')) ?? [],
  }));
}

describe('the commands that messages advise, in a project from init @full', function () {
  this.timeout(300_000);
  let place: Workplace;
  let messages: string;
  const helps = new Map<string, string>();
  before(async () => {
    messages = allMessages();
    place = new Workplace({ typeCheck: false, inProcess: true });
    const init = 'init --template rabbitmq --brokers a,b,c --proxies a,b --vip 192.0.2.200/24 --no-host-keys';
    const { code, stderr } = await place.run(...init.split(' '));
    assert.equal(code, 0, stderr);
  });
  after(() => place.dispose());

  async function helpOf(target: string): Promise<string> {
    const help = helps.get(target) ?? (await place.run(...target.split(' '), '--help')).stdout;
    helps.set(target, help);
    return help;
  }

  /** The commands in a text whose playbook, command or options the real program does not know. */
  async function invalidIn(text: string): Promise<string[]> {
    const invalid: string[] = [];
    for (const { line, target, options } of commandsIn(text)) {
      const help = await helpOf(target);
      const isKnown = (option: string) =>
        new RegExp(`^ {2}(-\\w, )?${option.replace(/^-v+$/, '-v')}[ ,]`, 'm').test(help);
      if (!help.startsWith(`Usage: ts-play ${target}`) || !options.every(isKnown)) invalid.push(line);
    }
    return invalid;
  }

  it('are recognized as invalid if a path, subcommand or option is wrong', async () => {
    const wrong = [
      'ts-play playbooks/site.ts',
      'ts-play vault show',
      'ts-play status.ts -i FILE --node a',
      'ts-play facts all -i a,b --maxage 1h',
      "ts-play copy 'web:!a' site/ /var/www --onwer www",
    ];
    assert.deepEqual(await invalidIn(wrong.join('; or ')), wrong);
  });

  it('are valid', async () => {
    assert.ok(commandsIn(messages).length > 100);
    assert.deepEqual(await invalidIn(messages), []);
  });

  it('name only the inventory file that the project has', () => {
    const files = messages.match(/(?<=ts-play .* -i )[\w/]+\.yml/g);
    assert.deepEqual([...new Set(files)], ['inventory.yml']);
  });

  it('pass on the name of the lab that they start or remove', () => {
    assert.equal(messages.match(/ts-play lab (up|down)(?!VALUE| --name).*/g), null);
  });

  it('refer only to manual pages that exist', () => {
    const pages = messages.match(/\bdocs\/[\w/-]+\.md/g) ?? assert.fail('no message names a page');
    assert.deepEqual(
      pages.filter((page) => !existsSync(join(packageRoot, page))),
      [],
    );
  });

  it('are valid in the manual', async () => {
    const shipped = readdirSync(join(packageRoot, 'playbooks'));
    // The PostgreSQL guide has its own site.ts with parameters, and spec/hosts/postgres-guide.spec.ts runs its commands.
    const isShipped = (target: string, page: string) =>
      shipped.includes(target) && page !== 'docs/guide/postgres.md';
    const lines = ['README.md', ...manualPages()]
      .flatMap((page) =>
        readFileSync(join(packageRoot, page), 'utf8')
          .split('`')
          .flatMap(commandsIn)
          .filter(({ target }) => !target.endsWith('.ts') || isShipped(target, page)),
      )
      // A playbook's help lists the options for Temporal only after --temporal.
      .map(({ line }) => line.replace(/(?<= --temporal) .*/, ''));
    assert.ok(lines.length > 100);
    assert.deepEqual(await invalidIn(lines.join('\n')), []);
  });

  for (const playbook of readdirSync(join(packageRoot, 'playbooks')).filter((name) => name.endsWith('.ts'))) {
    it(`are valid in the description and examples of ${playbook}`, async () => {
      const help = await helpOf(playbook);
      assert.match(help, /^Usage: .*\n\n(?!Runs the playbook)/, 'the playbook needs a description');
      assert.deepEqual(await invalidIn(help), []);
    });
  }
});
