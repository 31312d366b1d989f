import {
  defineTask,
  type Handler,
  type Task,
  type TaskHandler,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { untilInEffect } from './restart.ts';
import { scopedSettingType } from './setting-scoped.ts';
import { serverSettingType } from './setting-server.ts';
import type { PostgresSettingWant } from './setting-want.ts';

export type { PostgresSettingWant };

const tasksFor = (isOtherUser: boolean) => ({
  withHandler: defineTask(serverSettingType(true, isOtherUser)),
  withoutHandler: defineTask(serverSettingType(false, isOtherUser)),
});
const [asPlayUser, asOtherUser] = [tasksFor(false), tasksFor(true)];
const scoped = defineTask(scopedSettingType);

/**
 * Manages a setting of a PostgreSQL server, role or database.
 * @example postgresSetting({ name: 'work_mem', value: '16MB' })
 */
export function postgresSetting(
  want: PostgresSettingWant,
  options?: WithUndefined<WrittenTaskOptions>,
): Task {
  if ((want?.role ?? want?.database) !== undefined) return scoped(want, options);
  const { withHandler, withoutHandler } = options?.as === undefined ? asPlayUser : asOtherUser;
  // This validates the arguments, which the handlers need.
  const task = withoutHandler(want, options);
  const notify = [options?.notify]
    .flat()
    .flatMap((handler) => (handler ? untilInEffect(handler as Handler | TaskHandler, want.server) : []));
  return notify.length === 0 ? task : withHandler(want, { ...options, notify });
}
