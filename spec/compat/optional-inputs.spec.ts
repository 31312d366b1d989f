import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { refusingUndefined } from './optional-inputs.ts';
import { entriesOf } from './surface.ts';

/** Values that ts-play makes, and that a program only passes on. */
const RESULTS =
  `AnsibleConfig ExtraVars Health Inventory InventoryEdit InventoryHost Pending RecordedRun Report RoleSource RoleUse
  RunEvent RunResult Source Task`.split(/\s+/);
/** Interfaces that an extension implements, and JSON Schema. In them, the presence of a key has a meaning. */
const DEFINITIONS = ['ConnectionType', 'Resource', 'TaskType', 'SecretSource', 'VarsSchema'];
const OVERLOADED = ['runRequest', 'savePlan', 'loadProject', 'runOnTemporal', 'startOnTemporal'];

const PROGRAM = `
import { defineInventory, defineOperation, defineParametricPlaybook, definePlaybook, defineRole, file, loadInventory, run } from 'ts-play';
import type { GivenVars, InventoryData, Play, Role, RunInput, RunRequest, Secret, VarsSchema, WithUndefined, WrittenTaskOptions } from 'ts-play';
import { loadProject, runRequest, savePlan, type RequestContext } from 'ts-play/project';
import { runOnTemporal, startOnTemporal } from 'ts-play/temporal';

interface Row { ansible_host: string; rack?: number }
declare const row: Row, version: string | undefined, serial: number | undefined;
const data = { web: { hosts: { web1: row }, vars: { database: row } } };
await loadInventory(data);
defineInventory(async () => data);
await run(definePlaybook({ plays: [] }), { inventory: data, vars: { version } });
const request: WithUndefined<RunRequest> = { playbook: 'site.ts', limit: version };
await runRequest({ ...request, vars: row }, { inventory: () => data });
// @ts-expect-error
await loadInventory({ web: { hosts: { web1: ['a list'] } } });
// @ts-expect-error
await loadInventory({ web: { hosts: { web1: { created: new Date() } } } });
// @ts-expect-error
await runRequest({ playbook: version });
const params = { type: 'object', properties: {} } as const;
defineParametricPlaybook({ name: 'p', params, make: () => ({ name: version, plays: [{ name: 'p', hosts: 'all', serial }] }) });

const person = {
  type: 'object',
  required: ['name', 'shell'],
  properties: {
    name: { type: 'string' },
    team: { type: 'string', default: 'operations' },
    shell: { type: 'string', default: 'sh' },
    key: { type: 'string', format: 'secret' },
  },
} as const;
const schema = { type: 'object', properties: { people: { type: 'array', default: [], items: person } } } as const;
const people = defineRole({
  name: 'people',
  vars: schema,
  tasks: ({ vars }) => vars.people.map(({ team, key }) => file({ path: team, content: (key satisfies Secret | undefined) ?? '' })),
});
people({ people: [{ name: 'ann', key: 'text' }] });
defineOperation({ name: 'add', description: '', params: schema, steps: () => [] })({ people: [{ name: 'ann', key: 'text' }] });
// @ts-expect-error
people({ people: [{ team: 'web' }] });
// @ts-expect-error
people({ peple: [] });
const staff = defineRole({ name: 'staff', defaults: { port: 22 }, vars: schema, tasks: [] });
staff({ people: [{ name: 'ann', key: 'text' }], port: 23 });
// @ts-expect-error
staff({ people: [{ team: 'web' }] });

declare global { interface TsPlayVars { readonly motd_text: string } }
const motd = defineRole({ name: 'motd', tasks: ({ vars }) => [file({ path: '/etc/motd', content: vars.motd_text })] });
motd({}, { when: ({ vars, facts }) => vars.motd_text !== facts.os.id, tags: undefined });
// @ts-expect-error
defineRole({ name: 'typo', tasks: ({ vars }) => [file({ path: '/etc/motd', content: vars.motd_txet })] });

// Programs that read the exported types, or pass them on.
export const read = (a: RunRequest, b: RunInput, c: RequestContext, d: Play, e: WrittenTaskOptions) =>
  [a, b, c, d, e] satisfies [{ check?: boolean }, { check?: boolean }, { signal?: AbortSignal }, { tags?: readonly string[] }, { title?: string }];
export const requestOf = (...[request]: Parameters<typeof ${OVERLOADED.join(' | typeof ')}>): RunRequest => request;
export const contextOf = (...[, context]: Parameters<typeof runRequest>): RequestContext | undefined => context;
export const rack = (given: InventoryData) => given['web']?.hosts?.['web1']?.['rack'];
export const teams = (vars: GivenVars<typeof schema>) => vars.people?.map(({ team }) => team.length);
export const use = <S extends VarsSchema>(role: Role<S>, vars: GivenVars<S>) => role(vars);
export const own = file;
`;

describe('the inputs of the public API, with exactOptionalPropertyTypes @ci', function () {
  this.timeout(120_000);
  const place = new Workplace();
  after(() => place.dispose());

  it('accept undefined for each optional property', () => {
    const files = entriesOf(packageRoot).map(([, { types }]) => types);
    assert.deepEqual(refusingUndefined(files, [...RESULTS, ...DEFINITIONS], OVERLOADED), [
      // An unset variable must not turn the verification off.
      'archive(1).sha256',
      'download(1).sha256',
      // A method of a callback.
      'prepare(2).confirm.isCertain',
    ]);
  });

  it('accept rows with an interface and nested defaults, while the exported types stay exact', () => {
    const compilerOptions = {
      strict: true,
      exactOptionalPropertyTypes: true,
      module: 'nodenext',
      lib: ['es2023'],
      skipLibCheck: true,
      noEmit: true,
    };
    place.write({ 'tsconfig.json': JSON.stringify({ compilerOptions }), 'program.mts': PROGRAM });
    mkdirSync(place.path('node_modules'));
    symlinkSync(packageRoot, place.path('node_modules/ts-play'));
    const tsc = join(packageRoot, 'node_modules/typescript/bin/tsc');
    const { stdout, status } = spawnSync(process.execPath, [tsc], { cwd: place.folder, encoding: 'utf8' });
    assert.deepEqual([stdout, status], ['', 0]);
  });
});
