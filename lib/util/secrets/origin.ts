/** Names of variables that hold credentials. Their values are never stored, even if no schema calls them secret. */
export const SECRET_NAME =
  /pass|pwd|secret|token|credential|cookie|(?:^|_)(?:pw|pin|key)$|api_?key|private_?key/i;

/** The encrypted variable that a string comes from. */
export interface Origin {
  readonly name: string;
  readonly isCredential: boolean;
  /** Whether the evidence is weak: an ordinary word in a text, or a variable such as `secrets.domain`. */
  readonly isUncertain?: boolean;
}

export const UNKNOWN_ORIGIN: Origin = { name: '', isCredential: false };

/** The origin of a text that combines two values. A credential takes precedence. */
export function strongerOrigin(first: Origin | undefined, second: Origin): Origin {
  const rank = ({ isCredential, isUncertain }: Origin) => (isCredential ? 2 : 0) - (isUncertain ? 1 : 0);
  return first && rank(first) >= rank(second) ? first : second;
}

/** Whether a value is unlikely to occur in a text by coincidence. */
export function isDistinctive(value: string): boolean {
  return value.length >= 8 && !/^\p{L}\p{Ll}{0,15}$/u.test(value);
}
