import type { Connection } from '../../../lib/connection/connection.ts';
import { connectSpawned } from '../../../lib/connection/spawned.ts';
import { hostCommand } from '../../../lib/extras/lab/inside.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { run } from '../../../lib/job/run.ts';
import type { Playbook } from '../../../lib/model/play.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { RunResult } from '../../../lib/run/run.ts';
import { LAB } from '../support/lab.ts';
import type { Case } from './case.ts';
import { playbookOf } from './playbook.ts';
import { CLEAN, PHOTO, REMOVE_ACCOUNTS, REMOVE_UNITS, UNIT_PHOTO } from './world.ts';

/** The result of one run, and what it left on the host. */
export interface Seen extends Pick<RunResult, 'exitCode' | 'tasks'> {
  /** Errors of the host that belong to no task. */
  readonly errors: readonly string[];
  readonly photo: string;
}

/** A check, a run, a second run and a second check of the same playbook. */
export interface Played {
  readonly before: string;
  readonly predicted: Seen;
  readonly made: Seen;
  readonly again: Seen;
  readonly checked: Seen;
}

/** A host of the lab on which cases run one after the other. Its connection starts programs in the host, without sshd. */
export class Lane {
  readonly #connection: Connection;
  readonly #folder: string;
  readonly #inventory = parseInventory('all: {hosts: {case: }}', 'hosts.yml');
  /** Removes what the last case left and only some cases have. */
  #clean = `${REMOVE_UNITS}\n${REMOVE_ACCOUNTS}`;

  private constructor(connection: Connection, folder: string) {
    this.#connection = connection;
    this.#folder = folder;
  }

  /** @param folder where the files are that tasks send */
  static async open(host: string, folder: string): Promise<Lane> {
    const argv = await hostCommand(LAB, host, ['/bin/sh', '-c']);
    const connection = connectSpawned({
      name: host,
      argv: (command) => ['nsenter', ...argv, command],
      cwd: '/',
    });
    return new Lane(connection, folder);
  }

  /** @param photos also look for changes that no task reports; this takes time */
  async play(given: Case, photos = true): Promise<Played> {
    const photo = photos ? photoOf(given) : '';
    const start = given.start.map((line) => `( ${line} )`);
    const before = await this.#shell(
      [`{ ${this.#clean}`, CLEAN, ...start, '} >/dev/null 2>&1', photo].join('\n'),
    );
    this.#clean = cleanerOf(given);
    const playbook = playbookOf(given, this.#folder);
    const predicted = await this.#run(playbook, given, true, photo);
    const made = await this.#run(playbook, given, false, photo);
    const again = await this.#run(playbook, given, false, photo);
    const checked = await this.#run(playbook, given, true, '');
    return { before, predicted, made, again, checked };
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  async #run(
    playbook: Playbook,
    { tags = [], skipTags = [] }: Case,
    check: boolean,
    photo: string,
  ): Promise<Seen> {
    const errors: string[] = [];
    const onEvent = (event: RunEvent) => {
      if (event.type === 'host-failed' || event.type === 'unreachable')
        errors.push([event.error.what, event.error.why].filter(Boolean).join(': '));
    };
    const connect = async (): Promise<Connection> => ({
      run: (command, options) => this.#connection.run(command, options),
      close: async () => {},
    });
    const { exitCode, tasks } = await run(playbook, {
      inventory: this.#inventory,
      tags,
      skipTags,
      check,
      diff: true,
      connect,
      onEvent,
    });
    return { exitCode, tasks, errors, photo: photo && (await this.#shell(photo)) };
  }

  async #shell(script: string): Promise<string> {
    let output = '';
    const onStdout = (chunk: Buffer) => {
      output += chunk.toString();
    };
    await this.#connection.run(script, { onStdout });
    return output;
  }
}

function hasUnits(given: Case): boolean {
  return /systemctl|systemd|"service"/.test(JSON.stringify(given));
}

function cleanerOf(given: Case): string {
  const accounts = /"user"|"group"|useradd|groupadd/.test(JSON.stringify(given));
  return [':', hasUnits(given) && REMOVE_UNITS, accounts && REMOVE_ACCOUNTS].filter(Boolean).join('\n');
}

function photoOf(given: Case): string {
  return hasUnits(given) ? `${PHOTO}\n${UNIT_PHOTO}` : PHOTO;
}
