import { manual } from '../support/manual.ts';

/** The commands in a section of the way to RabbitMQ 4, each as a playbook's name and its arguments. */
export function commandsOf(heading: string): readonly (readonly [string, ...string[]])[] {
  const section = manual('rabbitmq/upgrades.md', heading);
  return [...section.matchAll(/^npx ts-play (\S+)\.ts([^#\n]*)/gm)].map(([, playbook = '', args = '']) => [
    playbook,
    ...args.split(' ').filter(Boolean),
  ]);
}
