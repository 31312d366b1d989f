import type { Finding, LintUse } from '../../lib/index.ts';
import { WEAK_COOKIE, WEAK_COOKIE_RISK } from '../domain/rabbitmq/membership/weak-cookie.ts';
import type { Vars } from '../domain/settings/rabbitmq/cookie.ts';

/** Finds a configured cookie that is weak. */
export function lintCookie(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return uses.flatMap((use) =>
    use.hosts
      .filter(({ vars }) => WEAK_COOKIE.test(vars.erlang_cookie?.reveal() ?? ''))
      .map(
        ({ name }): Finding => ({
          ...use.at(name, 'erlang_cookie'),
          severity: 'warning',
          rule: 'cookie-weak',
          what: 'erlang_cookie looks like one that Erlang generated',
          why: WEAK_COOKIE_RISK,
          next: 'set it to the output of: openssl rand -hex 32',
        }),
      ),
  );
}
