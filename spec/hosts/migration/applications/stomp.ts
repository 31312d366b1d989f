import { type Application, python, readdressed } from './application.ts';

export const stomp: Application = {
  name: 'stomp',
  packages: ['python3-stomp'],
  program: python('stomp_jobs.py'),
  protocol: { plugin: 'rabbitmq_stomp', port: 61613 },
  remedy: readdressed,
};
