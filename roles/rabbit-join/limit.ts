import { dirname } from 'node:path';
import { directory, line, type RoleHost, type Task } from '../../lib/index.ts';
import { keepingPrevious } from '../domain/rabbitmq/rolling/previous-settings.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/scripts/commands.ts';
import type { Vars } from '../domain/rabbitmq/settings/join.ts';

/** A drop-in of the broker's unit. */
export const LIMITS = `/etc/systemd/system/${BROKER_SERVICE}.service.d/limits.conf`;

/** The file that needs a restart of the broker, if the host has it. */
export const limitFile = ({ vars }: RoleHost<Vars>) =>
  vars.rabbit_nofile === undefined ? undefined : { what: 'limit of open files', files: [LIMITS] };

/**
 * The broker's limit of open files. Changes only this setting: administrators use the same name for a drop-in, and theirs may
 * have others.
 */
export function limitTasks(limit: number): readonly Task[] {
  return keepingPrevious(
    [LIMITS],
    [
      directory({ path: dirname(LIMITS), mode: '0755' }),
      line({
        path: LIMITS,
        match: /^\s*\[Service\]\s*$/,
        line: '[Service]',
        insertBefore: 'top',
        create: true,
      }),
      line({
        path: LIMITS,
        match: /^\s*LimitNOFILE\s*=/,
        line: `LimitNOFILE=${limit}`,
        insertAfter: /^\[Service\]$/,
      }),
    ],
  );
}
