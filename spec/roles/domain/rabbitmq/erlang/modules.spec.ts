import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { packageRoot } from '../../../../../lib/util/package.ts';
import { callOf, definitionsOf } from '../../../../../roles/domain/rabbitmq/erlang/program.ts';
import { erl } from './erl.ts';

type Link = (files: readonly (readonly [string, string])[]) => Map<string, Record<string, string[]>>;

const LINT = join(packageRoot, 'spec/roles/domain/rabbitmq/erlang/lint.escript');

const lint = (files: readonly string[]) => erl('-run', 'escript', 'start', '-extra', LINT, ...files);

const sources = (extension: string) =>
  readdirSync(join(packageRoot, 'roles'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(extension))
    .map(
      (file) =>
        [join(packageRoot, 'roles', file), readFileSync(join(packageRoot, 'roles', file), 'utf8')] as const,
    );

describe('the Erlang of the roles @ci', function () {
  this.timeout(300_000);
  let folder: string;
  let link: Link;
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-erlang-'));
    ({ linkErlang: link } = await import(join(packageRoot, 'lib/launch/erlang.mjs')));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it('has no error and no warning, in its files and as it is sent', () => {
    const modules = sources('.erl');
    const sent = [...link(modules)].map(([module, exported]) => {
      const ids = Object.keys(exported).map((name) => `${module}:${name}`);
      return write(`${module}.sent`, `${definitionsOf(ids)}ok.`);
    });
    assert.ok(modules.length > 10);
    assert.equal(lint([...modules.map(([file]) => file), ...sent]), '');
  });

  it('would be refused with each kind of fault', () => {
    const faults = {
      syntax: ['(((', /syntax error/],
      unbound: ['Missing', /'Missing' is unbound/],
      local: ['missing()', /missing\/0 undefined/],
      arity: ['prelude:text(1, 2)', /prelude:text\/2 is undefined/],
      newer: ['lists:uniq([])', /lists:uniq\/1 is undefined/],
      unused: ['Unused = 1, ok', /'Unused' is unused/],
    } as const;
    const modules = Object.entries(faults).map(([name, [body]]) =>
      write(`${name}.erl`, `-module(${name}).\n-export([run/0]).\nrun() -> ${body}.\n`),
    );
    const sent = (['syntax', 'unbound', 'local'] as const).map((name) =>
      write(`${name}.sent`, `${faults[name][0]}.`),
    );
    const prelude = join(packageRoot, 'roles/domain/rabbitmq/erlang/prelude.erl');
    const said = lint([prelude, ...modules, ...sent]).split('\n');
    for (const [name, [, pattern]] of Object.entries(faults))
      for (const file of [...modules, ...sent].filter((each) => basename(each).startsWith(name)))
        assert.match(said.filter((line) => line.startsWith(file)).join(), pattern, file);
  });

  it('stands in no string of TypeScript, except in advice for people', () => {
    const ERLANG = /\bfun ?\w*\(.*\) *(?:->|when)|(?<![\w$.-])[a-z][a-z_]+:[a-z_]+\(|(?<!<)<<"/;
    // That file writes the call itself.
    const others = sources('.ts').filter(([file]) => !file.endsWith('erlang/program.ts'));
    const found = others.flatMap(([file, text]) =>
      text
        .split('\n')
        .filter(
          (line) => ERLANG.test(line) && !/^\s*(\/?\*|\/\/)|rabbitmqctl (-q )?eval '|callOf\(/.test(line),
        )
        .map((line) => `${file}: ${line.trim()}`),
    );
    assert.deepEqual(found, []);
    for (const planted of ['T = fun(F, D) -> ok end', "'rabbit:is_running().'"])
      assert.match(planted, ERLANG);
  });

  it('is called only by names that a module exports', () => {
    const linked = link(sources('.erl'));
    const NAMED = /(?:broker(?:Reader|Writer|Word)<[^']*?>|callOf)\(\s*'(\w+):(\w+)'/g;
    const named = sources('.ts').flatMap(([, text]) => [...text.matchAll(NAMED)]);
    assert.ok(named.length > 10);
    for (const [, module = '', name = ''] of named)
      assert.ok(linked.get(module)?.[name], `${module}:${name}`);
    assert.throws(() => callOf('prelude:missing'), /prelude.erl does not export missing/);
  });

  it('means the same as an expression, which has only the functions that it calls', () => {
    const helper = `-module(helper). -export([twice/1, idle/0]).
      twice(N) when N > 0; N < 0 -> 2 * N; % a comment with "quotes" and twice(1).
      twice(_) -> zero.
      idle() -> unused.`;
    const main = `-module(main). -export([run/0]). -import(helper, [twice/1]). -import(lists, [map/2]).
      run() -> {sum([1.5, 2]), map(fun twice/1, [0, 1]), lists:map(fun helper:twice/1, [2]),
                lists:sum([3]), #{sum => sum}, "100% sum(1). \\"; run(", [$%, $", $., $?], 'sum(?'}.
      sum([]) -> 0;
      sum([First | Rest]) -> helper:twice(First) + sum(Rest).`;
    const definitions =
      link([
        ['helper.erl', helper],
        ['main.erl', main],
      ]).get('main')?.['run'] ?? [];
    assert.doesNotMatch(definitions.join(), /unused|comment/);
    assert.equal(
      erl('-eval', `${definitions.join()}, io:format("~0p", [Main@run()]), halt().`),
      String.raw`{7.0,[zero,2],[4],3,#{sum => sum},"100% sum(1). \"; run(","%\".?",'sum(?'}`,
    );
  });

  it('is not built if a broker could not evaluate it', () => {
    const refused = (forms: string, pattern: RegExp) =>
      assert.throws(
        () =>
          link([
            ['a.erl', `-export([f/0]). ${forms}`],
            ['b.erl', 'own() -> 1.'],
          ]),
        pattern,
      );
    refused('f() -> g(). g() -> f().', /a:f calls a:g calls a:f/);
    refused('f() -> 1. f(X) -> X.', /two functions have the name f/);
    refused('f() -> ?MODULE.', /macros/);
    refused('f() -> (#r{a = 1})#r.a.', /records/);
    refused('f() -> (((1.', /a\.erl: the brackets of f don't match/);
    refused('f() -> 1', /a\.erl: f has no full stop/);
    refused('f() -> "é".', /beyond ASCII/);
    refused('f() -> b:own().', /b.erl does not export own/);
    refused('g() -> 1.', /a.erl has no function f/);
    assert.throws(
      () =>
        link([
          ['x/a.erl', ''],
          ['y/a.erl', ''],
        ]),
      /has the same name/,
    );
  });
});
