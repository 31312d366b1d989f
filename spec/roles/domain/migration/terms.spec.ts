import assert from 'node:assert/strict';
import { termsDeclared } from '../../../../roles/domain/migration/terms/declared.ts';
import type { BindingTerm, Term } from '../../../../roles/domain/migration/terms/terms.ts';
import { packed } from '../rabbitmq/packed.ts';
import { bindingTerm, exchangeTerm, parameterTerm, queueTerm } from './terms.ts';

function assessed(
  wanted: readonly Term[],
  present: readonly Term[] | null,
  unbound: readonly BindingTerm[] = [],
) {
  const [task] = termsDeclared(wanted, { title: 'copy' }, unbound);
  return task?.assess(packed(present), []) ?? assert.fail('there is no task');
}

const changes = (...given: Parameters<typeof assessed>) =>
  assessed(...given).changes.map(({ what, to }) => `${what}: ${to}`);

/** What the broker gets, in its order. */
function sent(...given: Parameters<typeof assessed>): readonly Record<string, unknown>[] {
  const [, data = ''] =
    /base64:decode\("([^"]+)"/.exec(
      assessed(...given)
        .apply()
        .script?.reveal() ?? '',
    ) ?? [];
  return JSON.parse(Buffer.from(data, 'base64').toString()).flat(2);
}

describe('definitions as terms', () => {
  it('need no task if there are none', () => assert.deepEqual(termsDeclared([], {}), []));

  it('are sent unchanged if they are missing: ends before their bindings, and removals last', () => {
    const old = bindingTerm('x', 'there');
    const wanted = [
      bindingTerm('x', 'q', { key: 'k' }),
      queueTerm('q', { type: 'quorum', dropped: ['x-queue-mode'] }),
      queueTerm('there'),
      exchangeTerm('x'),
      parameterTerm('', 'global'),
    ];
    const given = [wanted, [queueTerm('there'), old], [old, bindingTerm('x', 'gone')]] as const;
    assert.deepEqual(
      sent(...given).map((each) => each.packed),
      ['parameter global', 'exchange x', 'queue q', 'x to q', 'x to there'],
    );
    assert.deepEqual(sent(...given)[2]?.dropped, ['x-queue-mode']);
    assert.deepEqual(changes(...given), [
      'binding of queue q to x by k on /: copied',
      'queue q on /: quorum',
      'exchange x on /: copied',
      'global parameter global: copied',
      'binding of queue there to x on /: absent',
    ]);
  });

  it('differ if only the arguments of a binding or the value of a parameter do', () => {
    const wanted = [bindingTerm('x', 'q', { packed: 'exact' }), parameterTerm('vhost-limits', 'limits')];
    assert.deepEqual(changes(wanted, wanted), []);
    assert.equal(
      changes(wanted, [bindingTerm('x', 'q'), parameterTerm('vhost-limits', 'limits', 2)]).length,
      2,
    );
  });

  it('refuse a queue or an exchange that exists with other properties, except dropped ones', () => {
    const lazy = queueTerm('q', { type: 'quorum', properties: { 'x-queue-mode': 'lazy' } });
    const found = [queueTerm('q', { type: 'quorum' }), exchangeTerm('x', { properties: { type: 'topic' } })];
    assert.deepEqual(changes([{ ...lazy, dropped: ['x-queue-mode'] }], found), []);
    assert.throws(() => changes([lazy], found), /queue q on \/ exists .*x-queue-mode none, wanted lazy/);
    assert.throws(() => changes([queueTerm('q')], found), /type quorum, wanted classic/);
    assert.throws(() => changes([exchangeTerm('x')], found), /type topic, wanted none/);
    assert.throws(() => changes([lazy], null), /not running/);
  });

  it('put a ring in the order of the old one, whatever else is in it', () => {
    const ring = (...names: readonly string[]) =>
      names.map((name, place) => bindingTerm('x', name, { place }));
    assert.deepEqual(changes(ring('c', 'a'), ring('c', 'own', 'a')), []);
    assert.deepEqual(sent(ring('c', 'a').toReversed(), ring('a', 'c')), [
      { kind: 'ring', title: 'ring of exchange x on /', packed: ['x to c', 'x to a'] },
    ]);
  });
});
