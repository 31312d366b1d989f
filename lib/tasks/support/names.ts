/** Throws if a name is invalid. No valid name can be taken for an option, a pattern or several words. */
export function validateName(what: string, name: string, allowed: RegExp): void {
  if (!allowed.test(name)) throw new Error(`'${name}' is not the name of a ${what}`);
}

/** Also names of a directory, as in `ann@example.org`, `EXAMPLE\ann` and `domain users`. A number would be taken for an id. */
export const ACCOUNT = /^(?!\d+$)[\p{L}\d_][\p{L}\d_.@\\+^'& -]*(?<! )\$?$/u;
export const UNIT = /^-\.(?:mount|slice)$|^[A-Za-z0-9_:.\\@][A-Za-z0-9_:.\\@-]*$/;
export const VERSION = /^[A-Za-z0-9][A-Za-z0-9.:+~^_-]*$/;
export const PACKAGE = /^[A-Za-z0-9][A-Za-z0-9+._-]*(:[a-z0-9-]+)?$/;
