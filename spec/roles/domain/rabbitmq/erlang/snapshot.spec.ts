import assert from 'node:assert/strict';
import { withStubs } from './stubbed.ts';

/** The running members and the connections of guest, as a broker reports them that still lists `lost` as running. */
function reported({
  guest = '{ok, user}',
  isAnswered = true,
  list = '[{tracked, id, own, vhost, <<"app">>}]',
}) {
  const listed = isAnswered ? 'apply(Fun, [])' : '{badrpc, timeout}';
  const stubs = `({rabbit, is_running}, _) -> true; ({rabbit_nodes, list_running}, _) -> [own, lost];
({rabbit_auth_backend_internal, lookup_user}, _) -> ${guest};
({rabbit_connection_tracking, list_of_user}, _) -> ${list};
({rpc, call}, [_, erlang, apply, [Fun, []], _]) -> ${listed}; ({rpc, multicall}, _) -> {[own], [lost]}`;
  const body = '#{up := Up, guestConnections := Guests} = Snapshot@live(), {Up, Guests}';
  return withStubs(['snapshot:live'], stubs, body);
}

describe('the state of a broker @ci', () => {
  it('has the connections of guest', () =>
    assert.equal(reported({}), '{[<<"own">>,<<"lost">>],[<<"app">>]}'));

  it('has neither those connections nor a member that does not answer the query for them', () =>
    assert.equal(reported({ isAnswered: false }), '{[<<"own">>],null}'));

  it('does not report a failed query for them as no connections', () =>
    assert.equal(reported({ list: 'exit(noproc)' }), '{[<<"own">>],null}'));

  it('has no connections of guest if the version cannot list them', () =>
    assert.equal(reported({ list: 'error(undef)' }), '{[<<"own">>,<<"lost">>],[]}'));

  it('waits only briefly for its maintenance status, which a lost member may store', () => {
    const isDraining = (answer: string) =>
      withStubs(
        ['snapshot:live'],
        `({rabbit, is_running}, _) -> true; ({rabbit_maintenance, is_being_drained_local_read}, _) -> true;
({rpc, call}, [_, erlang, apply, [Fun, []], _]) -> ${answer}`,
        'maps:get(isDraining, Snapshot@live())',
      );
    assert.deepEqual(['apply(Fun, [])', '{badrpc, timeout}'].map(isDraining), ['true', 'false']);
  });

  it('needs no answer from other members without the user guest', () =>
    assert.equal(
      reported({ guest: '{error, not_found}', isAnswered: false }),
      '{[<<"own">>,<<"lost">>],[]}',
    ));
});
