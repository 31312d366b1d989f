/** Names of variables that hold credentials. Their values are never stored, even if no schema calls them secret. */
export const SECRET_NAME =
  /pass|pwd|secret|token|credential|cookie|(?:^|_)(?:pw|pin|key)$|api_?key|private_?key/i;

/** Maps with these names hold all kinds of values, so their name says little about a key. */
const GENERAL_MAP = /secret|credential/i;
/** Names of variables that identify something, such as `db_user` and `cookie_domain`. */
const IDENTIFIER_NAME = /(?:user|name|host|domain|email|env|public_key)$/i;

/** The variable that a secret comes from. */
export interface Origin {
  /** Empty if the variable is unknown. */
  readonly name: string;
  readonly isCredential: boolean;
  /** Whether the value was explicitly declared secret, instead of only being in an encrypted file. */
  readonly isMarked?: boolean;
  /** Whether the evidence is weak: the name is ambiguous, or a search found a word that may be a coincidence. */
  readonly isUncertain?: boolean;
  /** Whether the variable is not encrypted, and is secret only because of its name. */
  readonly isPlain?: boolean;
  /** For messages, if the secret comes from no variable: `a private key`. */
  readonly description?: string;
}

export const UNKNOWN_ORIGIN: Origin = { name: '', isCredential: false };

/** Classifies a value of an encrypted file. @param keys the variable's name, then the keys of nested maps */
export function variableOrigin(keys: readonly string[], value: string): Origin {
  const name = keys.join('.');
  const isInGeneralMap = keys.slice(0, -1).some((key) => GENERAL_MAP.test(key));
  const specificKeys = keys.filter((key, at) => at === keys.length - 1 || !GENERAL_MAP.test(key));
  if (specificKeys.some((key) => SECRET_NAME.test(key)))
    return { name, isCredential: true, isUncertain: IDENTIFIER_NAME.test(name) };
  return isInGeneralMap && !isIdentifier(name, value)
    ? { name, isCredential: true, isUncertain: true }
    : { name, isCredential: false };
}

/** The origin of a text in which a search has found the value. */
export function searchedOrigin(origin: Origin, value: string): Origin {
  // Such a value is recorded only if the project has no name like it.
  if (origin.isPlain) return origin;
  const mayBeCoincidence =
    isPlainWord(value) || (origin.isCredential ? !isDistinctive(value) : isIdentifier(origin.name, value));
  return mayBeCoincidence ? { ...origin, isUncertain: true } : origin;
}

/** The origin of a text that combines two values. A marked secret takes precedence, then a credential. */
export function strongerOrigin(first: Origin | undefined, second: Origin): Origin {
  const rank = ({ isMarked, isCredential, isUncertain }: Origin) =>
    (isMarked ? 4 : 0) + (isCredential ? 2 : 0) - (isUncertain ? 1 : 0);
  return first && rank(first) >= rank(second) ? first : second;
}

/** Whether a value is an ordinary word or a short number, such as `production`, `eu-west` or `5432`. */
export function isPlainWord(value: string): boolean {
  return /^(?:\p{L}\p{Ll}{0,15}|\p{Lu}{1,12}|[\p{Ll}_-]{1,7}|[\d.]{1,5})$/u.test(value);
}

function isIdentifier(name: string, value: string): boolean {
  return IDENTIFIER_NAME.test(name) && /^[\w.@-]+$/.test(value);
}

/** Whether a value is unlikely to occur in a text by coincidence. */
export function isDistinctive(value: string): boolean {
  return value.length >= 8 && !/^\p{L}\p{Ll}{0,15}$/u.test(value);
}
