import type { Entities } from '../../../../roles/domain/rabbitmq/entities/entities.ts';
import { user } from './nodes.ts';

/** The contents of a new cluster, with the changes of a test case. */
export function entities(changed: Partial<Entities> = {}): Entities {
  return {
    version: '3.10.8',
    running: true,
    can: ['queueTypeOfNewVhost'],
    vhosts: [{ name: '/', description: 'Default virtual host', tags: [], defaultQueueType: null }],
    held: [],
    users: [{ ...user('guest', 'guest'), limits: {} }],
    permissions: [],
    topicPermissions: [],
    parameters: [],
    globalParameters: [],
    policies: [],
    exchanges: [],
    queues: [],
    bindings: [],
    featureFlags: [],
    ...changed,
  };
}
