import assert from 'node:assert/strict';
import { definedEntities } from '../../../../roles/domain/rabbitmq/entities/definitions.ts';
import { adaptDefinitions } from '../../../../roles/operations/rabbit-restore/adapt.ts';

const named = (name: string, values: object) => ({ vhost: '/', name, ...values });
const shovel = (name: string, uri: string) => named(name, { component: 'shovel', value: { 'src-uri': uri } });
const operator = (definition: object) =>
  named('limit', { component: 'operator_policy', value: { definition } });
const SHOVELS = [shovel('implicit', 'amqps://a'), shovel('explicit', 'amqps://a?verify=verify_none')];
const BACKUP = JSON.stringify({
  rabbit_version: '3.10.8',
  policies: [
    named('mirrors', { definition: { 'ha-mode': 'all' } }),
    named('placed', { definition: { 'queue-master-locator': 'random', expires: 5 } }),
  ],
  parameters: [
    ...SHOVELS,
    operator([
      ['ha-mode', 'all'],
      ['max-length', 7],
    ]),
  ],
  queues: [
    named('first', { arguments: { 'x-queue-version': 1 } }),
    named('second', { arguments: { 'x-queue-version': 2 } }),
    named('transient', { durable: false }),
  ],
  bindings: [{ vhost: '/', source: 'amq.topic', destination: 'transient', destination_type: 'queue' }],
});

describe('a backup of an older series', () => {
  it('is restored unchanged into the same series', () => {
    assert.deepEqual(adaptDefinitions(BACKUP, { version: '3.10.8', erlang: '25' }), {
      document: BACKUP,
      warnings: [],
    });
  });

  it('loses only what the new series rejects, with a warning for each feature', () => {
    const { document, warnings } = adaptDefinitions(BACKUP, { version: '4.3.6', erlang: '27' });
    assert.deepEqual(JSON.parse(document), {
      rabbit_version: '3.10.8',
      policies: [
        named('mirrors', { definition: { 'queue-leader-locator': 'balanced' } }),
        named('placed', { definition: { expires: 5 } }),
      ],
      parameters: [...SHOVELS, operator({ 'max-length': 7 })],
      queues: [named('first', { arguments: {} }), named('second', { arguments: { 'x-queue-version': 2 } })],
      bindings: [],
    });
    assert.equal(warnings.length, 5);
    assert.match(warnings.join(), /may fail to connect: shovel implicit on \/;/);
  });

  it('keeps a deprecated feature that the broker permits', () => {
    const runtime = { version: '4.3.6', permitted: { queue_master_locator: true } };
    assert.match(adaptDefinitions(BACKUP, runtime).document, /queue-master-locator/);
  });

  it('does not restore the lock of an exchange that was being deleted', () => {
    const parameters = [named('orders', { component: 'exchange-delete-in-progress', value: true })];
    assert.deepEqual(definedEntities(JSON.stringify({ parameters })), []);
  });
});
