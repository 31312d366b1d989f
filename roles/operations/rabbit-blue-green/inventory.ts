import { readFileSync } from 'node:fs';
import {
  type Inventory,
  type InventoryEdit,
  type InventoryHost,
  inputError,
  moveHost,
} from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';

/** The groups after the migration. During its run they are so already. */
export const OLD = 'blue';
export const NEW = 'brokers';
export const PROXIES = 'proxies';
/** Where the operator lists the new brokers. */
const GIVEN = 'green';

/**
 * The change of the inventory, and the inventory for the run.
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export interface Replacement {
  readonly edit: InventoryEdit;
  readonly inventory: Inventory;
}

/**
 * Makes the hosts of `green` the `brokers`, and moves the old ones to `blue`. A new broker also stays in `green` if it has
 * variables from there.
 * @returns undefined if the inventory describes the new cluster already
 * @throws PlayError `input` if the groups don't allow it
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export function replaceBrokers(inventory: Inventory): Replacement | undefined {
  const of = (group: string) => inventory.groups.get(group) ?? [];
  const [old, green] = [of(NEW), of(GIVEN)];
  if (of(OLD).length > 0 && green.every((name) => old.includes(name))) return undefined;
  const needs = {
    [NEW]: 'the old cluster',
    [GIVEN]: 'the hosts for the new cluster',
    [PROXIES]: 'the proxies',
  };
  for (const [group, what] of Object.entries(needs))
    if (of(group).length === 0) throw refusal(`the group ${group} has no hosts`, `list ${what} in it`);
  const both = green.filter((name) => old.includes(name));
  if (both.length > 0)
    throw refusal(`${few(both)} is in both ${NEW} and ${GIVEN}`, 'the new cluster needs dedicated hosts');
  if (of(OLD).length > 0)
    throw refusal(
      `the group ${OLD} has hosts, and is needed for the old brokers`,
      'give your group another name',
    );
  const edits: InventoryEdit[] = [];
  for (const name of green) {
    const stays = needsGroup(inventory, name);
    edits.push(moveHost(edits.at(-1) ?? inventory, name, { from: GIVEN, to: NEW, stays, orByHand: true }));
  }
  for (const name of old)
    edits.push(
      moveHost(edits.at(-1) ?? inventory, name, { from: NEW, to: OLD, addsGroup: true, orByHand: true }),
    );
  const last = edits.at(-1);
  if (last === undefined) return undefined;
  // Half of the edit would put two clusters into one group.
  const advice = `move ${old.join(', ')} from the group ${NEW} to a new group ${OLD}, and add ${green.join(', ')} to the group ${NEW}`;
  const edit = last.byHand
    ? { ...last, text: readFileSync(last.file, 'utf8'), patch: '', byHand: [advice] }
    : last;
  for (const name of of(PROXIES)) refuseLoss(inventory.hosts.get(name), edit.inventory.hosts.get(name));
  // Their login may come from the group that they leave.
  const leaving = [...inventory.hosts].filter(([name]) => old.includes(name) && !of(PROXIES).includes(name));
  return { edit, inventory: { ...edit.inventory, hosts: new Map([...edit.inventory.hosts, ...leaving]) } };
}

/** Whether the host would lose a variable, or can't leave, if it left `green`. */
function needsGroup(inventory: Inventory, name: string): boolean {
  const before = inventory.hosts.get(name);
  const { inventory: moved, byHand } = moveHost(inventory, name, { from: GIVEN, to: NEW, orByHand: true });
  return byHand !== undefined || lostVariables(before, moved.hosts.get(name)).length > 0;
}

function lostVariables(
  before: InventoryHost | undefined,
  after: InventoryHost | undefined,
): readonly string[] {
  const source = (host: InventoryHost | undefined, key: string) => host?.definitions(key).at(-1)?.from;
  const sources = (key: string) => after?.definitions(key).map(({ from }) => from) ?? [];
  return Object.keys(before?.vars ?? {}).filter((key) => {
    const from = source(before, key);
    return from !== undefined && from !== '-e' && !sources(key).includes(from);
  });
}

/** A proxy that is an old broker too must work on without the variables of `brokers`. */
function refuseLoss(before: InventoryHost | undefined, after: InventoryHost | undefined): void {
  const [key] = lostVariables(before, after).filter((each) =>
    /^(ansible_|lab_|haproxy_|keepalived_|rabbit_failover$)/.test(each),
  );
  if (before === undefined || key === undefined) return;
  throw inputError(`the proxy ${before.name} would lose ${key} when it leaves the group ${NEW}`, {
    where: before.place(key),
    next: `set it in the group all, or also in ${PROXIES}`,
  });
}

const refusal = (what: string, next: string) => inputError(what, { next });
