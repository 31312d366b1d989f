import { type Secret, secret } from '../../lib/index.ts';
import { haproxyWord } from '../domain/formats.ts';

/** The content of users.cfg: the login for the stats page. */
export function haproxyUsers(user: string, password: Secret): Secret {
  return secret`# Written by ts-play (role haproxy-build): changes made here are lost.
userlist stats
    user ${haproxyWord(user, 'haproxy_stats_user')} insecure-password ${haproxyWord(password, 'haproxy_stats_password')}
`;
}
