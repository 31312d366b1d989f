/** Cookies that Erlang generates, which have little entropy, and shorter ones. For JavaScript and `grep -E`. */
export const WEAK_COOKIE = /^([A-Z]{20}|.{1,19})$/;

export const WEAK_COOKIE_RISK =
  "it can be guessed, and an update of Debian's package replaces a cookie of 20 capital letters, which locks that node out";

export const WEAK_COOKIE_NOTE = `the Erlang cookie is weak: ${WEAK_COOKIE_RISK}. site.ts replaces it without a restart if the run reaches all members, unless the inventory sets erlang_cookie`;
