// curl sends all headers but `Authorization` and `Cookie` to wherever a redirect leads, also a token.

import type { Secret } from '../../util/secrets/secret.ts';
import { type Script, sh } from '../../util/sh.ts';
import { composed, curlConfig, type Login, loginOptions } from './curl-config.ts';
import { abort } from './programs.ts';

const PUBLIC_HEADER = /^(?:accept(?:-\w+)?|range|user-agent)$/i;
export const MOST_REDIRECTS = 10;

/** Whether curl must not follow redirects by itself. */
export function hasPrivateHeaders({ headers = {} }: Login): boolean {
  return Object.keys(headers).some((name) => !PUBLIC_HEADER.test(name));
}

/**
 * Follows redirects, and sends the login and the headers only to the server of the URL, also if that moves to https.
 * @param ask makes one request with the options in `$request`, and sets `$next` to curl's `redirect_url`
 */
export function followRedirects(url: string | Secret, login: Login, ask: Script): Script {
  const headers = Object.entries(login.headers ?? {}).filter(([name]) => PUBLIC_HEADER.test(name));
  const optionsOf = (some: Login) => composed((open) => curlConfig(loginOptions(some, open), open));
  return sh`next=${url} hops=0
server=\${next#*://}; server=\${server%%[/?#]*}; origin=\${next%%://*}://$server
while [ -n "$next" ]; do
  [ "$hops" -le ${MOST_REDIRECTS} ] || ${abort(`there are more than ${MOST_REDIRECTS} redirects`)}
  case $next/ in
    "$origin"[/?#]* | "https://$server"[/?#]*) request=${optionsOf(login)} ;;
    http://* | https://*) request=${optionsOf({ headers: Object.fromEntries(headers) })} ;;
    *) ${abort('a redirect leads to no http(s) URL')} ;;
  esac
  request="$request
url = $(printf %s "$next" | sed 's/ /%20/g')"
  hops=$((hops + 1))
  ${ask}
done`;
}
