import type { ObservedQueue } from '../../../../roles/domain/migration/report/cluster-state.ts';

/** An empty, durable classic queue on `/`, unless `more` says otherwise. */
export const queue = (name: string, more: Partial<ObservedQueue> = {}): ObservedQueue => ({
  vhost: '/',
  name,
  type: 'classic',
  durable: true,
  autoDelete: false,
  exclusive: false,
  running: true,
  arguments: {},
  effective: {},
  messages: 0,
  bytes: 0,
  persistentMessages: 0,
  persistentBytes: 0,
  matches: [],
  ...more,
});
