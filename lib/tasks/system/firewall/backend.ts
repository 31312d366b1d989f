import type { Script } from '../../../util/sh.ts';
import type { Chain, Edit, Rule, Traffic } from './rules.ts';

/** A part of a probe's output, by the name in its line `== NAME`. */
export type Section = (name: string) => string | undefined;

/** What a program's probe has found. */
export interface Ruleset {
  readonly isRunning: boolean;
  /** It starts at boot. */
  readonly isEnabled: boolean;
  readonly chains: readonly Chain[];
  /** The chain of interfaces that have none. */
  readonly defaultZone?: string | undefined;
  /** Rules in the syntax of iptables that the program loads besides its own. */
  readonly raw: string;
  /** The traffic of a named service; empty if there is no such name. */
  trafficOf(service: string): readonly Traffic[];
}

/** A program that manages the firewall of a host. */
export interface Backend {
  /** Prints nothing if the program is not installed. */
  readonly probe: Script;
  parse(section: Section): Ruleset | undefined;
  /** The `words` of a new rule. */
  wordsOf(rule: Rule, chain: Chain): readonly string[];
  edit(edits: readonly Edit[], isRunning: boolean): Script;
  /** Succeeds if these edits, which add and remove rules, have taken effect. Undefined if only the probe can tell. */
  test(edits: readonly Edit[], isRunning: boolean): Script | undefined;
  /** Turns it on or off, now and at boot. */
  turn(on: boolean): Script;
}
