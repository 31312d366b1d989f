import assert from 'node:assert/strict';
import { withStubs } from './stubbed.ts';

/** A store with the size limit of RabbitMQ 4.4.1, which fails to write the parameter `broken`. */
const STORE = `({rabbit_runtime_parameters, value_global}, [Name]) -> get(Name);
({rabbit_runtime_parameters, set_global}, [Name, Term, _]) ->
  true = erlang:external_size(Term) < 131072 andalso Name =/= get(broken), put(Name, maps:to_list(Term)), ok`;

const run = (body: string) =>
  withStubs(
    ['made:record', 'made:change'],
    STORE,
    `Entries = fun(From, To) -> [<<N:1280>> || N <- lists:seq(From, To)] end,
Read = fun(Key) -> maps:get(Key, maps:get(made, Made@record())) end,
Things = <<"things">>,
${body}`,
  );

const OLD = `put('ts-play-made', [{<<"format">>, 1}, {Things, Entries(1, 1000)}])`;

describe("the cluster's ownership record @ci", () => {
  it('keeps the shape of earlier releases while it is small', () =>
    assert.equal(
      run(`Made@change(1, [<<"b">>, <<"a">>], [], Things), get('ts-play-made')`),
      '[{<<"format">>,1},{<<"things">>,[<<"a">>,<<"b">>]}]',
    ));

  it('splits a large record of an earlier release, and adds and drops entries in every part', () =>
    assert.equal(
      run(`${OLD}, Before = Read(Things),
Made@change(1, Entries(1, 900), [], <<"other">>), Made@change(1, Entries(990, 1100), Entries(1, 700), Things),
{Before =:= Entries(1, 1000), Read(Things) =:= Entries(701, 1100), Read(<<"other">>) =:= Entries(1, 900)}`),
      '{true,true,true}',
    ));

  it('loses no entry if the split is interrupted', () =>
    assert.equal(
      run(
        `${OLD}, put(broken, 'ts-play-made-1'), {'EXIT', _} = (catch Made@change(1, [], [], Things)), length(Read(Things))`,
      ),
      '1000',
    ));
});
