import assert from 'node:assert/strict';
import { KNOWN } from '../../../../roles/domain/migration/report/known.ts';
import { difference, type Verdict } from '../../../../roles/domain/migration/report/model.ts';
import { differences, explanation } from '../../../life/migration/estate/compare.ts';
import { generate } from '../../../life/migration/estate/generator.ts';
import type { Aspect, Estate } from '../../../life/migration/estate/model.ts';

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
});
