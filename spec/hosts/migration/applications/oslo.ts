import { type Application, python } from './application.ts';

/** By default, none of its queues is durable. */
export const oslo: Application = {
  name: 'oslo',
  packages: ['python3-oslo.messaging'],
  program: python('oslo_jobs.py'),
  // It gives up at a refused login, and then drops notifications.
  remedy: (way) => (way === 'migrate-queues' ? { blocker: /rejected login/, stops: true } : undefined),
};

/** As OpenStack's installers configure it for mirrored queues. */
export const durableOslo: Application = { ...oslo, name: 'oslo-durable', options: ['--durable'] };
