import type { Finding, LintUse } from '../../lib/index.ts';
import { isGuessable } from '../domain/passwords.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';

/** Finds passwords that are easy to guess. It names no user, because the name may be the password. */
export function lintUsers(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return uses.flatMap((use) =>
    use.hosts.flatMap((host) =>
      host.vars.rabbit_entities_users.flatMap(({ name, password }, index): readonly Finding[] => {
        if (password === undefined || !isGuessable(password.reveal(), name)) return [];
        return [
          {
            ...use.at(host.name, 'rabbit_entities_users'),
            severity: 'warning',
            rule: 'password-weak',
            what: `the password of item ${index + 1} in rabbit_entities_users is easy to guess`,
            why: 'the broker does not limit login attempts',
            next: 'set it to the output of: openssl rand -hex 16',
          },
        ];
      }),
    ),
  );
}
