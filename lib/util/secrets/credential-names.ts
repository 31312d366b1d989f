// Decides whether a variable that is not encrypted holds a credential. docs/guide/secrets.md states the rule.
import { hasPrivateKey } from './private-key.ts';

/** One of these is part of each name that can hold a credential. */
const NAME_PART = /pass|pw|psk|secret|token|credential|key|cookie|salt/i;
const URL_NAME_PART = /webhook|dsn/i;
/** The end of a credential's name, whose words are joined with `_`. */
const CREDENTIAL =
  /(?:password|passwd|passphrase|secret|token|apikey|(?:^|_)(?:db|root|admin|user|bind|require)?(?:pass|pwd?)|(?:^|_)psk|erlang_cookie|(?:api|secret|private|access|encryption|signing|master|license|auth|shared|tls|ssl)_?key)s?$/;
/** Words that may follow it, as in `db_password_prod` and `secret_key_base`. */
const QUALIFIERS = /(?:_(?:\d+|prod|production|staging|dev|test|old|new|base|hash|value|plain|b64|base64))+$/;
/** Names with these words hold a credential only if the value looks generated. */
const RELATED = /password|passwd|secret|token|credential|(?:^|_)(?:pass|pwd?|key|cookie|salt)s?(?:_|$)/;
/** Names that describe or identify a credential. */
const DESCRIPTION =
  /(?:^|_)(?:name|user|username|login|id|file|path|dir|url|uri|host|domain|email|type|method|algorithm|encryption|fingerprint|checksum|sha\d*|version|prefix|header)s?$/;
/** Switches, limits and public keys, and the upstreams of nginx. */
const SETTING =
  /(?:^|_)(?:public|pub|authorized|(?:update|use|ask|allow|permit|enable|disable|generate|min|max|num|existing|pull)_(?:\w+_)?(?:password|pass|secret|token)|server_tokens|(?:proxy|fastcgi|uwsgi|scgi|grpc)_pass|(?:gpg|apt|repo|host|site|routing|cache)_key)s?(?:_|$)/;
/** Switches, placeholders, short numbers, paths, URLs without a login, and public keys. */
const HARMLESS =
  /^(?:true|false|yes|no|on|off|null|none|auto|\W*|.{1,2}|\d{1,5}|(?:~|\.\.?)?\/[a-z._-]+(?:\/[\w.@/-]*)?|[\w./-]+\.(?:key|pem|crt|pub|asc|gpg|txt|json|ya?ml)|[a-z]+:\/\/[^@?]*|(?:ssh|ecdsa|sk)-\S+ AAAA.*|-----BEGIN (?:CERTIFICATE|[A-Z ]*PUBLIC KEY).*)$/s;
/** One word with at least eight adjacent letters and digits, among which are both. */
const GENERATED = /^(?=\S{12,}$).*?(?=[A-Za-z]*\d)(?=\d*[A-Za-z])[A-Za-z\d]{8}/;
/** Where a URL has a token: a login without a password, or else the path and the query. */
const URL_TOKEN = /(?<=^https?:\/\/)[^/@:]+(?=@)|(?<=^https?:\/\/[^/]+)\/\S+/;

/** A URL up to its password, and the password. A port before a path with `@`, and an image's tag before its digest, do not match. */
const LOGIN = /(:\/\/[^\s:/@[]*:)(?!\d{1,5}[/?#,;"'])([^\s@]+(?:@[^\s@/?#,;"']*)*)(?=@(?!sha256:))/g;
/** Text that another program or a template replaces: `$PW`, `${PW}`, `{{pw}}`, `%s`, `%(pw)s`, `<password>`, `***`. */
const PLACEHOLDER = /^(?:\$(?:[A-Z_][A-Z\d_]*|[a-z_]+)$|[$%#]?\{.*\}|[$%]\(.*\)|%s$|<.*>$|\*+$)/;

/** The text with another text for the password of each URL. */
export function mapUrlPasswords(text: string, convert: (password: string) => string): string {
  return text.replaceAll(LOGIN, (all, start: string, password: string) =>
    PLACEHOLDER.test(password) ? all : start + convert(password),
  );
}

/** False if no name or value in a file's text can be a credential. The header of a private key has the word `key`. */
export function mayHaveCredentials(text: string): boolean {
  return NAME_PART.test(text) || URL_NAME_PART.test(text) || (text.includes('://') && text.includes('@'));
}

/** @param keys the variable's name, then the keys of nested maps */
export function isCredential(keys: readonly string[], value: string): boolean {
  if (hasPrivateKey(value)) return true;
  const token = URL_NAME_PART.test(keys.join()) && URL_TOKEN.exec(value)?.[0];
  if (token && GENERATED.test(token)) return true;
  if (!NAME_PART.test(keys.join())) return false;
  const names = keys.map((key) =>
    key
      .replaceAll(/(?<=[a-z])(?=[A-Z])|(?<=[A-Za-z])(?=\d+$)|[.-]/g, '_')
      .toLowerCase()
      .replace(/_64$/, '64'),
  );
  const [own = '', parent = ''] = names.toReversed().map((name) => name.replace(QUALIFIERS, ''));
  if (SETTING.test(own) || DESCRIPTION.test(own) || HARMLESS.test(value)) return false;
  // A map such as `passwords` has a credential for each of its keys.
  if (CREDENTIAL.test(own) || (/(?:password|api_?key)s$/.test(parent) && !SETTING.test(parent))) return true;
  return GENERATED.test(value) && [own, parent].some((name) => RELATED.test(name) && !SETTING.test(name));
}
