import assert from 'node:assert/strict';
import type { Task } from '../../../../../lib/index.ts';
import { ResourceBook } from '../../../../../lib/run/predict/resource-book.ts';
import { askEntities, entityTask } from '../../../../../roles/domain/rabbitmq/entities/entity.ts';
import { vhost } from '../../../../../roles/domain/rabbitmq/entities/vhost.ts';
import { defaultQueueType } from '../../../../../roles/ha-policy/default-queue-type.ts';

const held = askEntities([]);
const policy = (name: string, type: 'quorum' | 'classic') => defaultQueueType({ vhost: name, type });
const entity = (name: string, type?: string) =>
  entityTask({ entity: vhost({ name, default_queue_type: type }), held: () => held });
const add = (...tasks: readonly Task[]) => new ResourceBook().add(tasks);

describe('the default queue type of a virtual host', () => {
  it('may be set by ha-policy and by rabbit-entities to the same type', () => {
    add(entity('/', 'quorum'), policy('/', 'quorum'));
    add(entity('/'), policy('/', 'quorum'));
    add(entity('other', 'classic'), policy('/', 'quorum'));
  });

  it('is refused if they want different ones', () => {
    assert.throws(
      () => add(entity('/', 'classic'), policy('/', 'quorum')),
      /different states of rabbitmq default queue type of virtual host \/ /,
    );
  });
});
