import { type Application, python } from './application.ts';

export const celery: Application = {
  name: 'celery',
  packages: ['python3-celery'],
  program: python('celery_jobs.py'),
  longDelay: 20,
  // In place, a virtual host that stays classic as a whole would have no pause.
  remedy: (way, vhost) => ({
    blocker: /global QoS/,
    args:
      way === 'blue-green'
        ? ['--classic', `vhost:${vhost}`]
        : ['--classic', `${vhost}/live`, '--classic', `${vhost}/waiting`, '--accept', `vhost:${vhost}`],
  }),
};
