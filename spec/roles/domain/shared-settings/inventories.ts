import type { Values } from '../../rabbit-leftovers/site.ts';

/** Simulated hosts would get a new random cookie in each run. */
export const BASE: Values = { erlang_cookie: 'A1'.repeat(32) };

/** A management check with a dedicated user. */
export function checkedBy(name: string, password = `${name}-password`): Values {
  return {
    haproxy_check: 'management',
    haproxy_check_user: name,
    haproxy_check_password: password,
    rabbit_entities_users: [{ name, password, tags: ['monitoring'] }],
  };
}
