import assert from 'node:assert/strict';
import { erlangProblem } from '../../../../../roles/domain/rabbitmq/versions/erlang-versions.ts';

describe('the Erlang for a RabbitMQ', () => {
  const supported = [
    ['3.10.8', '25.2.3'],
    ['3.13.7', '26.2.5'],
    ['4.0.5-4', '1:27.3.4+dfsg-1'],
    ['4.1.2', '26.2'],
    ['4.3.2', '26.2.5'],
    ['4.3.6', '28.1'],
    ['3.7.28', '99'],
  ] as const;
  for (const [rabbit, erlang] of supported)
    it(`can be ${erlang} for ${rabbit}`, () => assert.equal(erlangProblem(rabbit, erlang), undefined));

  const refused = [
    ['3.10.8', '25.3.1', 'RabbitMQ 3.10.8 needs Erlang 24.2 to 25.2.x, not 25.3.1'],
    ['4.0.3', '27.0', 'RabbitMQ 4.0.3 needs Erlang 26.2 to 26.2.x, not 27.0'],
    ['4.1.2-1', '1:25.2.3+dfsg-1', 'RabbitMQ 4.1.2 needs Erlang 26.2 to 27.x, not 25.2.3'],
    ['4.3.3', '26.2.5', 'RabbitMQ 4.3.3 needs Erlang 27.0 to 27.x, not 26.2.5'],
  ] as const;
  for (const [rabbit, erlang, why] of refused)
    it(`can't be ${erlang} for ${rabbit}`, () => assert.equal(erlangProblem(rabbit, erlang), why));
});
