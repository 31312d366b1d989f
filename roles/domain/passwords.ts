/** Names of settings and headers that hold a secret, at the end of a longer name, too: `default_pass`, `acl_token`. */
const NAMES = 'pass|passwd|password|passphrase|secret|secret[-_]?key|api[-_]?key|token|authorization';
const AFTER_NAME = new RegExp(String.raw`((?:${NAMES}|stats[ \t]+auth)\b[ \t]*[=:]?[ \t]*)[^\s=:].*$`, 'gim');
const LAST_NAME = new RegExp(`(?:^|[-._])(?:${NAMES})$`, 'i');
/** As in `amqp://user:password@host`. */
const IN_URL = /(:\/\/[^\s:/@]*:)[^\s/@]+(?=@)/g;

/**
 * A configuration file without its passwords, for a diff: words such as `auth_pass` hide the rest of their line, and
 * passwords in URLs are hidden.
 */
export function withoutPasswords(text: string): string {
  return text.replaceAll(IN_URL, '$1***').replaceAll(AFTER_NAME, '$1***');
}

/** The arguments of `file` that keep these custom sections of a configuration file private; undefined if they have no password. */
export function passwordProtection(sections = '') {
  return withoutPasswords(sections) === sections ? undefined : { mode: '0600', shown: withoutPasswords };
}

/** Whether the value of a setting is a secret, by its name. Not so for `password_hashing_module` or `token_path`. */
export function isSecretName(name: string): boolean {
  return LAST_NAME.test(name);
}

const COMMON =
  /^(admin(istrator)?|p[a@]ssw[o0]rd|guest|rabbit(mq)?|haproxy|stats|change-?me|secret|qwerty|test|)\d{0,10}!?$/i;

/** Whether a password is short, common, one repeated character, or the name of its user. */
export function isGuessable(password: string, user: string): boolean {
  return password.length < 8 || password === user || COMMON.test(password) || new Set(password).size === 1;
}
