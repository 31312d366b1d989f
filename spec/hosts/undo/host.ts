import assert from 'node:assert/strict';
import { type UndoOptions, undoPlaybook } from '../../../lib/adhoc/index.ts';
import {
  type AllowedCode,
  type Confirmed,
  confirmed,
  definePlaybook,
  file,
  parseInventory,
  type RunEvent,
  type RunOptions,
  reload,
  run,
  type Task,
} from '../../../lib/index.ts';
import { target } from '../support/target.ts';

export const HOST = 'hadoop001';
export const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB zz';
export const OK = { exitCode: 0, said: '' };
export const SSHD = '/etc/ssh/sshd_config.d/00-zz.conf';

/** The host, with a login that needs sudo. */
export const inventoryText = (user = target.ops) =>
  `all: { hosts: { ${target.host}: { ${target.connection}, ansible_user: ${user} } } }`;

/** Runs shell code on the host, as root. */
export const onTarget = (script: string) => target.on(target.host, script);

export const sshd = (text: string) => file({ path: SSHD, content: `${text}\n` }, { notify: reload('ssh') });

type Options = Partial<RunOptions>;

async function played(playbook: Parameters<typeof run>[0], { onEvent, ...options }: Options) {
  const inventory = await parseInventory(inventoryText(), 'hosts.yml');
  const said: string[] = [];
  const listen = (event: RunEvent) => {
    if (event.type === 'warning') said.push(event.text);
    else if ('error' in event && event.error) said.push(event.error.what, event.error.why ?? '');
    onEvent?.(event);
  };
  const { exitCode } = await run(playbook, {
    inventory,
    become: true,
    undo: true,
    onEvent: listen,
    ...options,
  });
  return { exitCode, said: said.join('\n') };
}

export const play = (tasks: readonly Task[], options: Options = {}, allow: readonly AllowedCode[] = []) =>
  played(definePlaybook({ plays: [{ name: 'p', hosts: 'all', allow, tasks }] }), options);

/** One run with a play for each task, so that the tasks may want different states. */
export const playEach = (tasks: readonly Task[]) =>
  played({ plays: tasks.map((task, i) => ({ name: `p${i}`, hosts: 'all', tasks: [task] })) }, {});

export const undo = (options: Options = {}, given: UndoOptions = {}) =>
  played(undoPlaybook('all', given), options);

/** The options of a run with another login, and without become. If root can't log in, sudo takes its place. */
export async function loginAs(user: string, port?: number): Promise<Options> {
  if (user === 'root' && !target.hasRootLogin) return {};
  const text = inventoryText(port ? `${user}, ansible_port: ${port}` : user);
  return { become: false, inventory: await parseInventory(text, 'hosts.yml') };
}

/** Requires a successful run. @returns the name of its records */
export async function recorded(tasks: readonly Task[], options: Options = {}): Promise<string> {
  let id = '';
  const onEvent = (event: RunEvent) => {
    if (event.type === 'applying') id = event.record?.id ?? id;
  };
  const { exitCode, said } = await play(tasks, { ...options, onEvent });
  assert.equal(exitCode, 0, said);
  return id;
}

/** Requires that undo restores what this code prints. */
export async function goesBack(tasks: readonly Task[], shows: string): Promise<void> {
  const first = await onTarget(shows);
  assert.deepEqual(await play(tasks), OK);
  assert.notEqual(await onTarget(shows), first);
  assert.deepEqual(await undo({}, { within: 300 }), OK);
  assert.equal(await onTarget(shows), first);
}

/** Requires that a login with become works, and that no timer is left. */
export async function isOpen(): Promise<void> {
  assert.deepEqual(await play([file({ path: '/root/zz', state: 'absent' })]), { exitCode: 0, said: '' });
  assert.equal(await onTarget("find /etc/systemd/system -name 'ts-play-revert*'"), '');
}

/** Requires that the host reverts these tasks because they lock the run out. */
export async function locksOut(given: Confirmed): Promise<void> {
  const { exitCode, said } = await play(confirmed({ within: 300, ...given }));
  assert.match(said, /the host has reverted the changes: /);
  assert.notEqual(exitCode, 0);
  await isOpen();
}
