import { type Application, programFile } from './application.ts';

export const symfony: Application = {
  name: 'symfony',
  packages: ['php-cli', 'php-amqp', 'php-symfony-amqp-messenger', 'php-symfony-event-dispatcher'],
  program: ['php', programFile('symfony_jobs.php')],
  longDelay: 120,
  // Either remedy suits either way. The variable concerns all virtual hosts, whose applications then never see the default `quorum`.
  remedy: (way, vhost) => ({
    blocker: /delay queues/,
    ...(way === 'blue-green'
      ? { args: ['--classic', `vhost:${vhost}`] }
      : { vars: { ha_policy_default_queue_type: 'keep' } }),
  }),
};
