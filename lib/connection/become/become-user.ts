import type { Secret } from '../../util/secrets/secret.ts';

/** The programs that can run a command as another user. */
export const BECOME_METHODS = ['sudo', 'su', 'doas'] as const;

export type BecomeMethod = (typeof BECOME_METHODS)[number];

/** Another user, and how to become that user. */
export interface BecomeUser {
  readonly user: string;
  /** Default `sudo`. */
  readonly method?: BecomeMethod | undefined;
  /** The path of the method's program, if it is not in the PATH. */
  readonly program?: string | undefined;
  /** The password that the program asks for: with `su` that of the other user, otherwise that of the login user. */
  readonly password?: Secret | undefined;
}
