import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { askEntities } from '../../../../../roles/domain/rabbitmq/entities/entity.ts';
import { parseExact, withExactIntegers } from '../../../../../roles/domain/rabbitmq/erlang/large-integers.ts';
import { argumentsOf } from '../../../../../roles/domain/rabbitmq/erlang/program.ts';
import { adaptDefinitions } from '../../../../../roles/operations/rabbit-restore/adapt.ts';
import { readRestorable } from '../../../../../roles/operations/support/backup-reader.ts';

const binding = (id: string) =>
  `{"vhost":"/","source":"amq.headers","destination":"q","destination_type":"queue","routing_key":"","arguments":{"id":${id}}}`;
const [FIRST, SECOND] = ['1234567890123456789', '1234567890123456790'];

describe('integers above 2^53', () => {
  it('survive parsing, while strings and other numbers stay unchanged', () => {
    const json = String.raw`[9223372036854775807,-9007199254740993,9007199254740992,0.1234567890123456,"\":9007199254740993"]`;
    assert.equal(withExactIntegers(JSON.stringify(parseExact(json))), json);
    assert.equal((parseExact(json) as unknown[])[2], 2 ** 53);
  });

  it('are restored exactly, also if the backup is adapted and the broker has a neighboring value', () => {
    const backup = `{"queues":[{"vhost":"/","name":"t","durable":false}],"bindings":[${binding(FIRST)},${binding(SECOND)}]}`;
    const { entities } = readRestorable(adaptDefinitions(backup, { version: '4.3.6' }).document);
    const answer = gzipSync(`{"running":true,"vhosts":[],"users":[],"bindings":[${binding(FIRST)}]}`);
    const state = askEntities(entities).parse({
      code: 0,
      stdout: `TSPLAY:${answer.toString('base64')}:END`,
      stderr: '',
    });
    const edits = entities
      .filter((each) => each.differences(state).length > 0)
      .flatMap((each) => each.edits(state, []));
    const sent = atob(/"(.*)"/.exec(argumentsOf(edits).list)?.[1] ?? '');
    assert.deepEqual(sent.match(/"id":[^}]*/g), [`"id":${SECOND}`]);
  });
});
