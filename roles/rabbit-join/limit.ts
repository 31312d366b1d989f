import { dirname } from 'node:path';
import { directory, line, type RoleHost, type StepContext, type Task } from '../../lib/index.ts';
import { askMade, madeOnHost, ownItems } from '../domain/ownership/on-host.ts';
import { removesLeftovers } from '../domain/ownership/recording.ts';
import { LIMIT_LINE, LIMITS, limitAbsent } from '../domain/rabbitmq/node/limit-absent.ts';
import { keepingPrevious } from '../domain/rabbitmq/rollback/previous-settings.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';

type Query = Pick<StepContext<Vars>, 'query'>;

/** The file that needs a restart of the broker, if the host has it. */
export async function limitFile(host: RoleHost<Vars>, context: Query) {
  return (await limitOf(host, context)).length === 0
    ? undefined
    : { what: 'limit of open files', files: [LIMITS] };
}

/** The tasks for `rabbit_nofile`. Without it, a limit that ts-play has added is removed. */
export async function limitOf(host: RoleHost<Vars>, { query }: Query): Promise<readonly Task[]> {
  const what = 'limit of open files';
  const { rabbit_nofile: limit } = host.vars;
  if (limit !== undefined) {
    const has = (text = '') => text.split('\n').some((row) => LIMIT_LINE.test(row));
    return limitTasks(limit).map((task) =>
      madeOnHost(host, task, ({ text }) => !has(text?.before) && has(text?.after) && { what }),
    );
  }
  const record = removesLeftovers(host) ? (await query([host], askMade)).get(host.name) : undefined;
  return ownItems(host, record).some((item) => item.what === what)
    ? keepingPrevious([LIMITS], [limitAbsent()])
    : [];
}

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
        match: LIMIT_LINE,
        line: `LimitNOFILE=${limit}`,
        insertAfter: /^\[Service\]$/,
      }),
    ],
  );
}
