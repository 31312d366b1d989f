// A lab host with Docker, a registry, and a project in a directory whose name has a space.

import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import {
  type ComposeWant,
  compose,
  definePlaybook,
  directory,
  file,
  loadInventory,
  type Playbook,
  type RunEvent,
  run,
  secret,
  type Task,
} from '../../../lib/index.ts';
import { MARKERS } from '../../../lib/model/host-state.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { quote } from '../../../lib/util/sh.ts';
import { saidIn } from '../../features/undo/world.ts';
import { LAB, on } from '../support/lab.ts';

export const HOST = 'hadoop001';
/** The host of a test that runs beside others. */
export const currentHost = new AsyncLocalStorage<string>();
export const host = () => currentHost.getStore() ?? HOST;
export const HERE = join(packageRoot, 'spec/hosts/compose');
export const SECRETS = { db_password: "it's-a-$ecret-41", registry_password: 'registry-secret-42' };
export const LOGIN = { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' };

export const serve = (text: string) => `echo ${text} >/www/index.html; exec httpd -f -p 80 -h /www`;
export const registry = (code: string) =>
  on(
    host(),
    `PASSWORD=${SECRETS.registry_password}\n${readFileSync(join(HERE, 'registry.sh'), 'utf8')}\n${code}`,
  );
export const push = (tag: string, code: string) => `push ${tag} ${quote(code)}`;
export const page = (port = 8080) =>
  on(host(), `curl --silent --fail --retry 3 --retry-all-errors 127.0.0.1:${port}`);
export const ids = () => on(host(), "docker ps --format '{{.Names}} {{.ID}}' | sort");

export const path = '/srv/my app';
export const image = 'localhost:5000/shop:1';
export const logins = [
  { registry: 'localhost:5000', user: 'deploy', password: secret(SECRETS.registry_password) },
];
export const project = (services: object, want: Partial<ComposeWant> = {}): readonly Task[] => [
  directory({ path }),
  file({ path: `${path}/compose.yaml`, content: JSON.stringify({ services, volumes: { data: {} } }) }),
  compose({ path, logins, ...want }),
];
/** @param stopAt interrupts the run at this output */
async function perform(playbook: Playbook, check = false, stopAt?: string) {
  const interrupt = new AbortController();
  const events: RunEvent[] = [];
  const inventory = await loadInventory({ all: { hosts: { [host()]: LOGIN } } });
  const { exitCode, errors } = await run(playbook, {
    inventory,
    check,
    undo: true,
    signal: interrupt.signal,
    onEvent(event) {
      events.push(event);
      if (stopAt && event.type === 'output' && JSON.stringify(event).includes(stopAt)) interrupt.abort();
    },
  });
  const changes = events
    .flatMap((event) =>
      event.type === 'task' && event.task.startsWith('compose') ? (event.changes ?? []) : [],
    )
    .map(({ what, to }) => `${what} ${to}`);
  return { exitCode, changes, events, impact: errors[0]?.impact, said: saidIn(events) };
}
export const play = (tasks: readonly Task[], check = false, stopAt?: string) =>
  perform(definePlaybook({ plays: [{ name: 'app', hosts: 'all', tasks }] }), check, stopAt);
export const undo = () => perform(undoPlaybook('all', {}));
export async function changesOf(tasks: readonly Task[], check = false): Promise<readonly string[]> {
  const { exitCode, changes, said } = await play(tasks, check);
  assert.equal(exitCode, 0, said);
  return changes;
}
export async function rollBack(): Promise<void> {
  const { exitCode, said } = await undo();
  assert.equal(exitCode, 0, said);
}
export const names = () =>
  on(host(), "docker ps --all --filter name=myapp --format '{{.Names}}' | sort | xargs");

export const inProject = (code: string) => on(host(), `set -e; cd ${quote(path)}; ${code}`);
export const removeProject = () =>
  on(
    host(),
    `cd /; docker compose -p myapp down --volumes --timeout 1; docker rmi myapp-app localhost:5000/own; rm -rf ${quote(path)} ${MARKERS}`,
  );
export const put = (name: string, content: string | object) =>
  file({ path: `${path}/${name}`, content: typeof content === 'string' ? content : JSON.stringify(content) });
