// Whether the current run checks the types of the user's code.
import { inputError } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';

const VARIABLE = 'TS_PLAY_TYPE_CHECK';
const ofRun = perRun((): { typeCheck?: boolean } => ({}));

/** Applies the `typeCheck` field of a request to the rest of the current run. */
export function useTypeCheck(typeCheck: boolean | undefined): void {
  if (typeCheck !== undefined) ofRun().typeCheck = typeCheck;
}

/** @throws PlayError `input` for an invalid environment variable */
export function isTypeCheckOn(): boolean {
  const given = process.env[VARIABLE] || 'true';
  if (given === 'true' || given === 'false') return ofRun().typeCheck ?? given === 'true';
  throw inputError(`${VARIABLE} must be true or false, but it is ${JSON.stringify(given)}`, {
    next: 'correct it, or remove it to use the default',
  });
}
