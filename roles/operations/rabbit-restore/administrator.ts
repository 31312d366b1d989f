import { action, type HostView, type StepContext, type Task } from '../../../lib/index.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import type { Entity } from '../../domain/rabbitmq/entities/entity.ts';
import { entityName } from '../../domain/rabbitmq/entities/entity-name.ts';
import type { Entities } from '../../domain/rabbitmq/facts/entities.ts';
import { recordPassword } from '../../domain/rabbitmq/scripts/password-record.ts';
import { hasResource } from '../../domain/resources.ts';
import { joinSettings } from '../../domain/settings/rabbitmq/join.ts';

interface Restore {
  /** The acting host. */
  readonly host: HostView;
  /** The hosts whose brokers run. */
  readonly members: readonly string[];
  readonly restored: readonly Entity[];
  readonly state: Entities;
}

/** If a restore sets the administrator's password: warns, and records that ts-play has set it, so that site.ts may change it. */
export function recordAdministrator(
  { warn }: Pick<StepContext<unknown>, 'warn'>,
  { host, members, restored, state }: Restore,
): readonly Task[] {
  const name = host.setting(joinSettings, 'rabbit_admin_user');
  const changes =
    restored.find((each) => hasResource(each, entityName('user', name)))?.differences(state) ?? [];
  if (!changes.some(({ what }) => what === 'user' || what === 'password')) return [];
  warn(
    `the administrator ${name} gets the password from the restored file. If rabbit_admin_password has changed since then, run ts-play site.ts to set the current password again`,
  );
  return members.map((on) =>
    bookkeeping(action({ title: `record the password of ${name}`, run: recordPassword(name) }, { on })),
  );
}
