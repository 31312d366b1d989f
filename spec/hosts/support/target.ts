import { LAB, on } from './lab.ts';

/** The host of the tests that run both in the lab and on a user's server. */
export interface Target {
  readonly host: string;
  /** The inventory variables that reach the host, as entries of a YAML flow map. */
  readonly connection: string;
  /** A login with sudo. Tests may lock it out. */
  readonly ops: string;
  /** A login without sudo. */
  readonly plain: string;
  /** Whether tests may log in as root. */
  readonly hasRootLogin: boolean;
  /** The name of cron's service. */
  readonly cron: string;
  /** Runs shell code as root. @returns its stdout; throws if it fails */
  on(host: string, script: string): Promise<string>;
}

export let target: Target = {
  host: 'hadoop001',
  connection: `ansible_connection: lab, lab_name: ${LAB}`,
  ops: 'ops',
  plain: 'plain',
  hasRootLogin: true,
  cron: 'cron',
  on,
};

/** Replaces the lab's first host. Call it before any test is declared. */
export function useTarget(other: Target): void {
  target = other;
}
