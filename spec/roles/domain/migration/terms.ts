import type {
  BindingTerm,
  ExchangeTerm,
  ParameterTerm,
  QueueTerm,
} from '../../../../roles/domain/migration/terms/terms.ts';

// Definitions on `/`. A broker's `packed` is opaque, so any text that tells them apart will do.

export const queueTerm = (name: string, more: Partial<QueueTerm> = {}): QueueTerm => ({
  kind: 'queue',
  vhost: '/',
  name,
  packed: `queue ${name}`,
  type: 'classic',
  properties: {},
  dropped: [],
  ...more,
});

export const exchangeTerm = (name: string, more: Partial<ExchangeTerm> = {}): ExchangeTerm => ({
  kind: 'exchange',
  vhost: '/',
  name,
  packed: `exchange ${name}`,
  autoDelete: false,
  properties: {},
  ...more,
});

export const bindingTerm = (source: string, name: string, more: Partial<BindingTerm> = {}): BindingTerm => ({
  kind: 'binding',
  vhost: '/',
  name,
  packed: `${source} to ${name}`,
  source,
  key: '',
  to: 'queue',
  ...more,
});

export const parameterTerm = (component: string, name: string, digest = 1): ParameterTerm => ({
  kind: 'parameter',
  vhost: component && '/',
  name,
  packed: `parameter ${name}`,
  component,
  digest,
});
