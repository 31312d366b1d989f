// A server can keep the list of a block. The list reaches the server's copies, and hosts that have no records of the block.

import { defineTask } from '../../model/define-task.ts';
import type { ServerList, ServerListState } from '../../model/resources/server-list.ts';
import type { Task } from '../../model/task.ts';
import { NO_STATE } from '../../tasks/support/no-state.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { sha256Of } from '../../util/sha256.ts';
import type { AskProbe, PruneContext, PrunedBlock } from './block.ts';
import { itemsOf, knownItemsOf, removalOf } from './items.ts';
import { type PrunedRecord, type RecordFiles, serverKey } from './record.ts';
import { CREATED, recordFile, recordOf } from './records.ts';

/** One resource in a server's list. It has no script, so that a server can't make a host run one. */
interface Entry extends Pick<PrunedRecord, 'host' | 'source'> {
  readonly version: 1;
  /** As in the block's origin. */
  readonly location?: string | undefined;
  readonly instance: string;
  readonly isCreated: boolean;
  /** It has left the block, and stays locked. */
  readonly isLocked?: true | undefined;
}

/** A task whose type keeps lists. */
interface Keeper {
  readonly task: Task;
  readonly kind: string | undefined;
  readonly localId: string;
  readonly list: ServerList<Task>;
}

interface Server {
  /** The tasks with the same address and login. */
  readonly keepers: readonly [Keeper, ...Keeper[]];
  readonly state: ServerListState;
  readonly entries: ReadonlyMap<string, Entry>;
}

/** A resource that a list or a record has, but no task of the block. */
interface Leaver {
  readonly server: Server;
  readonly localId: string;
  readonly file: string;
  readonly record: PrunedRecord;
  /** Whether it is gone, or locked and as far removed as the block can. */
  readonly isSettled: boolean;
}

/** What a step has done with the resources of a block, by the files of their records. */
export interface Outcome {
  /** The records of the tasks that have succeeded. */
  readonly listed: ReadonlyMap<string, PrunedRecord>;
  isCreated(file: string): boolean;
  /** Undefined if the block still has the record. */
  departureOf(file: string): 'removed' | 'locked' | 'released' | undefined;
}

/** The lists of one block, on the servers that the tasks of its step use. */
export class ServerLists {
  readonly #block: PrunedBlock;
  readonly #context: PruneContext;
  readonly #key: string;
  readonly #members: ReadonlySet<Task>;
  readonly #servers: Server[] = [];
  #leavers: readonly Leaver[] = [];

  constructor(block: PrunedBlock, members: readonly Task[], context: PruneContext) {
    const { project, file, playbook } = context.origin;
    this.#block = block;
    this.#context = context;
    this.#members = new Set(members);
    this.#key = sha256Of(JSON.stringify([project ?? '', file ?? '', playbook, block.name]), 16);
  }

  get hasServers(): boolean {
    return this.#servers.length > 0;
  }

  /** The instance of each server, by the `serverKey` of its records. Empty if standbys lack a resource of the block. */
  get instances(): Readonly<Record<string, string>> {
    const isReplicated = (task: Task) => {
      const { kind, server } = orUndefined(() => removalOf(task)) ?? {};
      return !server || this.#servers.some(({ state }) => state.isReplicated?.(kind, server.localId));
    };
    if (!this.#members.values().every(isReplicated)) return {};
    const place = { host: this.#context.host, order: 0 };
    return Object.fromEntries(
      this.#servers.flatMap(({ keepers: [{ list, localId }], state }) => {
        const task = list.task(localId);
        return (itemsOf(task) ?? []).map((item) => [serverKey(recordOf(task, item, place)), state.instance]);
      }),
    );
  }

  /** The instances whose lists the block takes over. A standby takes them over at its promotion. */
  get predecessors(): readonly string[] {
    return this.#servers.flatMap((server) => {
      const { state, entries } = server;
      const isShared =
        !state.isReadOnly && entries.values().some((each) => this.#isOfOtherHost(each, server));
      return isShared ? [] : (state.predecessors ?? []);
    });
  }

  /**
   * Uses the probes of these tasks, so it needs no round trip while nothing has changed.
   * @param isRequired whether the task's server must answer
   * @throws Error if a list is damaged
   */
  async read(tasks: readonly Task[], ask: AskProbe, isRequired: (task: Task) => boolean): Promise<this> {
    const groups = new Map<string, Keeper[]>();
    for (const task of tasks) {
      const { kind, server } = (task.options.on === undefined && orUndefined(() => removalOf(task))) || {};
      if (!server?.list) continue;
      const id = JSON.stringify([kind, task.options.as, server.identify.reveal()]);
      groups.getOrInsert(id, []).push({ task, kind, localId: server.localId, list: server.list });
    }
    for (const group of groups.values()) {
      const [first, ...others] = group.toSorted((a, b) => +this.#isMember(b) - +this.#isMember(a));
      const reply = first && (await ask(first.task.probe));
      if (first && reply?.code === 0) {
        const state = first.list.read(reply, this.#key);
        const entries = new Map([...state.entries].map(([id, text]) => [id, this.#parse(id, text)]));
        this.#servers.push({ keepers: [first, ...others], state, entries });
      } else if (group.some(({ task }) => isRequired(task)))
        throw new Error(
          `can't read the list of pruned "${this.#block.name}" on its server: ${reply?.stderr}`,
        );
    }
    return this;
  }

  /**
   * Compares the lists with the records of the host.
   * @returns `added`, which only this run uses, and `stored`, which changes the host's records
   */
  merge(records: ReadonlyMap<string, PrunedRecord>): {
    readonly added: ReadonlyMap<string, string>;
    readonly stored: RecordFiles;
  } {
    const added = new Map<string, string>();
    const stored = new Map<string, string | undefined>();
    const seen = new Set<string>();
    this.#leavers = this.#servers.flatMap((server) => this.#leaversOf(server, records, seen));
    for (const { server, localId, file, record, isSettled } of this.#leavers) {
      if (isSettled) stored.set(file + CREATED, undefined).set(file, undefined);
      else added.set(file, JSON.stringify(record));
      if (!isSettled && server.entries.get(localId)?.isCreated) added.set(file + CREATED, 'true');
    }
    for (const server of this.#servers)
      for (const [localId, file] of this.#listed(server)) {
        const entry = server.entries.get(localId);
        if (entry?.isCreated && server.state.statusOf(localId) && !this.#otherWriter(entry, server))
          stored.set(file + CREATED, 'true');
      }
    return { added, stored };
  }

  /** The tasks that bring the lists up to date. */
  updates(outcome: Outcome): readonly Task[] {
    return this.#servers.flatMap((server) => {
      const changes = server.state.isReadOnly ? [] : [...this.#changes(server, outcome)];
      if (changes.length === 0) return [];
      const [{ list, task }] = server.keepers;
      const texts = new Map(changes.map(([id, entry]) => [id, entry && JSON.stringify(entry)]));
      return defineTask({
        name: 'pruned records',
        always: true,
        title: () => `update the list of pruned ${this.#block.name} on its server`,
        logStyle: { isAuxiliary: true },
        judge: () => ({ hasChanged: false }),
        undo: () => ({}),
        fact: () => NO_STATE,
        diff: () => [{ what: 'records' }],
        apply: () => list.write(this.#key, texts),
      })({}, { as: task.options.as });
    });
  }

  *#changes(server: Server, outcome: Outcome): Generator<readonly [string, Entry | undefined]> {
    const { host, origin, isInPlay } = this.#context;
    const { instance, statusOf } = server.state;
    const own = { version: 1, host, location: origin.location, instance } as const;
    for (const [localId, file] of this.#listed(server)) {
      const [old, record] = [server.entries.get(localId), outcome.listed.get(file)];
      if (!record) continue;
      const isCreated = outcome.isCreated(file);
      const isCurrent =
        old?.instance === instance &&
        isInPlay(old.host) &&
        !old.isLocked &&
        old.source === record.source &&
        (old.isCreated || !isCreated);
      if (!isCurrent) yield [localId, { ...own, source: record.source, isCreated }];
    }
    for (const { localId, file, isSettled } of this.#leavers.filter((each) => each.server === server)) {
      const [old, status] = [server.entries.get(localId), statusOf(localId)];
      const departure = isSettled ? undefined : outcome.departureOf(file);
      if (status && (departure === 'locked' || (departure === 'removed' && !status.canRemove)))
        yield [localId, { ...own, isCreated: departure === 'removed', isLocked: true }];
      else if (old && (departure || !status)) yield [localId, undefined];
    }
  }

  /** @param seen the leavers that another address of the server has shown */
  #leaversOf(
    server: Server,
    records: ReadonlyMap<string, PrunedRecord>,
    seen: Set<string>,
  ): readonly Leaver[] {
    const { host } = this.#context;
    const [{ kind, list, task: keeper }] = server.keepers;
    const managers = this.#servers
      .filter(({ keepers, state }) => keepers[0].kind === kind && state.instance === server.state.instance)
      .flatMap(({ keepers }) => keepers.filter(({ task }) => knownItemsOf(task)?.length));
    const listed = new Set(managers.filter((each) => this.#isMember(each)).map(({ localId }) => localId));
    const recorded = [...records].flatMap(([file, { want }]) =>
      file.startsWith(`${this.#block.name}/`) && want['customKind'] === kind && want['localId']
        ? String(want['localId'])
        : [],
    );
    return [...new Set([...server.entries.keys(), ...recorded]).difference(listed)].flatMap((localId) => {
      const task = list.task(localId);
      const [item] = itemsOf(task) ?? [];
      if (!item) return [];
      const file = recordFile(this.#block.name, { host, names: item.names });
      const [known, entry, status] = [
        records.get(file),
        server.entries.get(localId),
        server.state.statusOf(localId),
      ];
      const id = JSON.stringify([kind, server.state.instance, localId]);
      if (!known && (!entry || this.#isOfOtherHost(entry, server) || seen.has(id))) return [];
      seen.add(id);
      const listedBy = known || !entry ? undefined : this.#otherWriter(entry, server);
      const made = recordOf(task, item, { host, order: 0, source: entry?.source });
      const record = { ...made, ...known, want: made.want, as: keeper.options.as, listedBy };
      const isRemovable = (entry?.isCreated || this.#block.adopt) && status?.canRemove;
      const isTaken = managers.some((each) => each.localId === localId);
      const isReleased = !entry && this.#hasReturned(server);
      const isSettled =
        !isTaken && (!status || isReleased || (!!entry?.isLocked && status.isLocked && !isRemovable));
      return { server, localId, file, record, isSettled };
    });
  }

  /** Whether another host has kept the list until a promotion. The list is then more recent than the records of this host. */
  #hasReturned({ state, entries }: Server): boolean {
    const current = [...entries.values()].filter(({ isLocked }) => !isLocked);
    return (
      current.length > 0 &&
      current.every(({ host, instance }) => host !== this.#context.host && instance !== state.instance)
    );
  }

  /** Each host of a play has its own tasks. A host that is new to the list may replace another one, if a copy has replaced the server. */
  #isOfOtherHost(entry: Entry, { state, entries }: Server): boolean {
    const { host, isInPlay } = this.#context;
    if (entry.isLocked || entry.host === host || !isInPlay(entry.host)) return false;
    return (
      entry.instance === state.instance ||
      entries.values().some((each) => each.host === host && !each.isLocked)
    );
  }

  /** Names who has written an entry, if that may be another block with the same name. A copy of a server has taken over its blocks. */
  #otherWriter(
    { host, location, instance, isLocked }: Entry,
    { state, keepers }: Server,
  ): string | undefined {
    const { origin, isInPlay } = this.#context;
    const writer = `the inventory host ${host}`;
    if (instance !== state.instance)
      return host === origin.host || !isInPlay(host) || isLocked || keepers[0].list.isLocal
        ? undefined
        : writer;
    if (location && origin.location && location !== origin.location) return 'a playbook in another directory';
    return isInPlay(host) ? undefined : writer;
  }

  /** The files of the block's own resources on a server, by `localId`. */
  #listed({ keepers }: Server): readonly (readonly [localId: string, file: string])[] {
    return keepers.flatMap((keeper) =>
      ((this.#isMember(keeper) && itemsOf(keeper.task)) || []).map(
        ({ names }) =>
          [keeper.localId, recordFile(this.#block.name, { host: this.#context.host, names })] as const,
      ),
    );
  }

  #isMember({ task }: Keeper): boolean {
    return this.#members.has(task);
  }

  #parse(localId: string, text: string): Entry {
    const entry: Entry | undefined = orUndefined(() => JSON.parse(text));
    if (entry?.version === 1) return entry;
    throw new Error(
      `the entry for ${localId} in the server's list ${this.#key} of pruned "${this.#block.name}" is damaged or from a newer ts-play: upgrade ts-play, or delete the list`,
    );
  }
}
