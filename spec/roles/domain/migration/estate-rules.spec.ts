import assert from 'node:assert/strict';
import { KNOWN } from '../../../../roles/domain/migration/report/known.ts';
import { difference, type Verdict } from '../../../../roles/domain/migration/report/model.ts';
import { differences, explanation } from '../../../hosts/migration/estate/compare.ts';
import { generate } from '../../../hosts/migration/estate/generator.ts';
import type { Aspect, Estate, Message } from '../../../hosts/migration/estate/model.ts';

describe('the random estates of a migration', () => {
  it('use in 50 seeds all that the report knows, except for a plugin that Debian lacks', () => {
    const estates = ['3.10.8', '4.0.5'].flatMap((version) =>
      Array.from({ length: 50 }, (_, index) => generate(index + 1, version)),
    );
    const unused = (table: object, usedBy: (estate: Estate) => readonly (object | undefined)[]) =>
      Object.keys(table).filter((key) => !estates.flatMap(usedBy).some((each) => key in (each ?? {})));
    assert.deepEqual(
      [
        ...unused(KNOWN.exchangeType, ({ exchanges }) => exchanges.map(({ type }) => ({ [type]: true }))),
        ...unused(KNOWN.exchangeArgument, ({ exchanges }) => exchanges.map((each) => each.arguments)),
        ...unused(KNOWN.bindingArgument, ({ bindings }) => bindings.map((each) => each.arguments)),
        ...unused(KNOWN.queueArgument, ({ queues }) => queues.map(({ options }) => options.arguments)),
        ...unused(KNOWN.consumerArgument, ({ queues }) => queues.map(({ consumer }) => consumer)),
        ...unused(KNOWN.policyKey, ({ policies }) => policies.map(({ definition }) => definition)),
      ],
      ['x-delayed-message', 'x-delayed-type'],
    );
  });

  it('let a rule explain only its own kind of difference, in its own queue', () => {
    const backlog = [0, 0, 9].map(
      (priority, at) =>
        ({ id: `b00${at}`, exchange: '', key: 'q', options: { priority }, fate: 'ack' }) as const,
    );
    const estate = { exchanges: [], queues: [], bindings: [], policies: [], backlog, later: [] };
    const remarks = ['exchange', 'priority', 'delivery-limit', 'ttl'].map((rule) => difference(rule, '', ''));
    const verdict: Verdict = {
      kind: 'queue',
      name: 'q',
      id: 'q',
      outcome: 'moves with a difference',
      accepted: false,
      remarks,
    };
    const ruleFor = (values: readonly string[], subject = 'q', aspect: Aspect = 'taken') => {
      const found = differences(
        [{ subject, aspect, values: ['b000', 'b001', 'b002'] }],
        [{ subject, aspect, values }],
      );
      return found.map((each) => explanation(each, found, estate, '/', [verdict]));
    };
    assert.deepEqual(ruleFor(['b000', 'b001', 'b002']), []);
    assert.deepEqual(ruleFor(['b002', 'b000', 'b001']), ['priority']);
    assert.deepEqual(ruleFor(['b002', 'b000', 'b001'], 'other'), [undefined]);
    assert.deepEqual(ruleFor(['b002', 'b000', 'b001'], 'q', 'unroutable'), [undefined]);
    assert.deepEqual(ruleFor(['b001', 'b000', 'b002']), [undefined]);
    assert.deepEqual(ruleFor(['b000', 'b001']), [undefined]);
  });

  /** The rules for the differences between two copies, each given as the values by queue. The remarks name the queues a and b. */
  function rulesFor(
    rules: readonly string[],
    copies: readonly Record<string, string>[],
    aspect: Aspect = 'taken',
  ) {
    const message = (id: string, fate: Message['fate'] = 'ack', priority = 0) =>
      ({ id, exchange: '', key: '', options: { priority }, fate }) as const;
    const estate = {
      ...{ exchanges: [], bindings: [], policies: [], backlog: [message('b1')] },
      queues: ['a', 'b', 'c'].map((name) => ({ name, family: 'work', options: { arguments: {} } }) as const),
      later: [message('n1', 'requeue'), message('n2'), message('n3', 'ack', 9), message('n4', 'requeue')],
    };
    const remarks = rules.map((rule) => ({ ...difference(rule, '', ''), queues: ['a', 'b'] }));
    const verdict: Verdict = {
      kind: 'cluster',
      name: '',
      id: '',
      outcome: 'blocks',
      accepted: false,
      remarks,
    };
    const [before = [], after = []] = copies.map((copy) =>
      Object.entries(copy).map(([subject, text]) => ({ subject, aspect, values: text.split(' ') })),
    );
    return differences(before, after)
      .map((each, _at, all) => explanation(each, all, estate, '/', [verdict]) ?? 'none')
      .join();
  }

  it('let requeue explain only the place of requeued messages', () => {
    const rules = (a: string, given = ['requeue']) => rulesFor(given, [{ a: 'b1 n2 n3 n1 n4' }, { a }]);
    assert.equal(rules('b1 n1 n2 n3 n4'), 'requeue');
    assert.equal(rules('n3 b1 n1 n2 n4', ['requeue', 'priority']), 'requeue + priority');
    for (const wrong of ['n3 b1 n1 n2 n4', 'b1 n4 n2 n3 n1', 'b1 n1 n2 n3', 'b1 n1 n1 n2 n3 n4'])
      assert.equal(rules(wrong), 'none', wrong);
    assert.equal(rulesFor(['requeue'], [{ c: 'n2 n1' }, { c: 'n1 n2' }]), 'none');
  });

  it('let hash-header explain only new messages that go to another of its queues', () => {
    const rules = (a: string, b: string, c = 'n4') =>
      rulesFor(
        ['hash-header'],
        [
          { a: 'b1 n1 n2', b: 'n3', c: 'n4' },
          { a, b, c },
        ],
      );
    assert.equal(rules('b1 n2', 'n1 n3'), 'hash-header,hash-header');
    assert.equal(rules('b1 n2', 'n3'), 'none');
    assert.equal(rules('b1 n1 n2', 'n1 n3'), 'none');
    assert.equal(rules('n1 n2', 'b1 n3'), 'none,none');
    assert.equal(rules('b1 n2', 'n3', 'n1 n4'), 'none,none');
    assert.equal(rules('n2 b1', 'n1 n3'), 'none,hash-header');
    const reply = (c: string) => rulesFor(['hash-header'], [{ c: 'ok a' }, { c }], 'reply');
    assert.deepEqual(['ok b', 'ok c', 'ok', 'ok a b'].map(reply), ['hash-header', 'none', 'none', 'none']);
  });
});
