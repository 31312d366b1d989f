import type { SurveyedQueue } from '../../../../roles/domain/migration/report/survey.ts';

/** An empty, durable classic queue on `/`, unless `more` says otherwise. */
export const queue = (name: string, more: Partial<SurveyedQueue> = {}): SurveyedQueue => ({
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
