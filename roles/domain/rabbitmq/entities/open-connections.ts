import { type HostView, type StepContext, sh } from '../../../../lib/index.ts';
import { brokerReader } from '../erlang/reader.ts';

const askCounts = brokerReader<[users: readonly string[]], readonly number[]>('clients:count_by_user', {
  name: 'connections of users',
});

/** Warns that these users' connections outlast a change of their passwords. */
export async function warnOfOpenConnections(
  { query, warn }: Pick<StepContext<unknown>, 'query' | 'warn'>,
  host: HostView,
  users: readonly string[],
): Promise<void> {
  const counts = (await query([host], askCounts.certain(users))).get(host.name) ?? [];
  for (const [index, user] of users.entries()) {
    const count = counts[index] ?? 0;
    if (count > 0)
      warn(
        `${count === 1 ? '1 connection' : `${count} connections`} of the user ${user} will stay open with the old password: if that password has leaked, run on a broker: ${sh`rabbitmqctl close_all_user_connections ${user} 'password changed'`}`,
      );
  }
}
