import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { callOf, definitionsOf, variableOf } from '../../../../../roles/domain/rabbitmq/erlang/program.ts';
import { erl } from '../erlang/erl.ts';

/** Stand-ins for the broker's modules. A queue is `{Name, Type, Versions}`, and each query takes its next version. */
const BROKER = {
  rabbit_feature_flags: `is_enabled('rabbitmq_4.0.0') -> get(flag) =:= enabled.
is_supported('rabbitmq_4.0.0') -> get(flag) =/= unsupported.
enable(Flag) -> io:format("enabled ~s", [Flag]).`,
  rabbit_amqqueue: 'list() -> get(queues).',
  amqqueue: `get_type({_, Type, _}) -> Type.
get_name({Name, _, _}) -> {resource, <<"shop">>, queue, Name}.
get_pid(Queue) -> {Queue, node()}.`,
  ra_counters: `counters({{Name, _, Versions}, _}, [effective_machine_version]) ->
    [Version | Later] = persistent_term:get(Name, Versions),
    Later =/= [] andalso persistent_term:put(Name, Later),
    if is_integer(Version) -> #{effective_machine_version => Version}; true -> Version end.`,
};

const quorum = (name: string, ...versions: readonly (number | 'undefined')[]) =>
  `{<<"${name}">>, rabbit_quorum_queue, [${versions}]}`;

describe('the wait for quorum queues before feature flags are enabled @ci', function () {
  this.timeout(120_000);
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-queue-versions-'));
    const compiled = Object.entries(BROKER).map(([name, functions]) => {
      writeFileSync(join(folder, `${name}.erl`), `-module(${name}).\n${functions}\n`);
      return `{ok, _} = compile:file("${folder}/${name}", [export_all, {outdir, "${folder}"}])`;
    });
    erl('-eval', `${compiled}, halt().`);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const inBroker = (flag: string, queues: readonly string[], code: string) =>
    erl(
      '-pa',
      folder,
      '-eval',
      `put(flag, ${flag}), put(queues, [${queues}])`,
      '-eval',
      code,
      '-s',
      'erlang',
      'halt',
    );

  function outcome(flag: string, queues: readonly string[], seconds = 0): string {
    const id = 'queue_versions:await_for';
    const call = `try ${variableOf(id)}(${seconds}), "safe" catch error:Text -> Text end`;
    return inBroker(flag, queues, `${definitionsOf([id])}io:put_chars(${call}).`);
  }

  it('names the queues that run the old state machine or have no leader', () => {
    const classic = '{<<"plain">>, rabbit_classic_queue, [undefined]}';
    const queues = [quorum('new', 4), quorum('old', 3), classic, quorum('down', 'undefined')];
    assert.match(
      outcome('disabled', queues),
      /break 2 quorum queue\(s\) .*: old in shop, down in shop\. Find/,
    );
  });

  it('ends when the last queue has switched', () => {
    assert.equal(outcome('disabled', [quorum('new', 7), quorum('late', 3, 3, 7)], 60), 'safe');
  });

  it('does not apply while the flag is unsupported, or once it is enabled', () => {
    for (const flag of ['unsupported', 'enabled']) assert.equal(outcome(flag, [quorum('old', 3)]), 'safe');
  });

  it('precedes a flag that rabbit-entities enables', () => {
    const edit = '[#{<<"do">> => <<"enable">>, <<"flag">> => <<"rabbitmq_4.1.0">>}]';
    const remaining = 'io:format(" at version ~w", [hd(persistent_term:get(<<"late">>))]).';
    const code = `${callOf('edits:make', edit).slice(0, -1)}, ${remaining}`;
    assert.equal(
      inBroker('disabled', [quorum('late', 3, 3, 7)], code),
      'enabled rabbitmq_4.1.0 at version 7',
    );
  });
});
