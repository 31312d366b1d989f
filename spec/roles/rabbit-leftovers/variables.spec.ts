// For each variable of each shipped role: set it, change it and remove it, and compare each end state with that of fresh hosts.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Playbook, PlayError, type VarsSchema } from '../../../lib/index.ts';
import { shippedModules } from '../../../roles/program/shipped.ts';
import { type Circumstance, circumstances, isHandsOff } from './circumstances.ts';
import { differences, endState } from './end-state.ts';
import { loadSite, Site, type Values } from './site.ts';
import { candidates } from './values.ts';

/** Roles whose variables configure nothing. */
const READING = ['rabbit-adopt', 'rabbit-clients', 'rabbit-status'];

const roles = Object.entries(shippedModules)
  .filter(([specifier]) => specifier.startsWith('ts-play/roles/'))
  .flatMap(([, exported]) => Object.values(exported))
  .flatMap((each): readonly { name: string; vars: VarsSchema }[] =>
    each?.definition?.vars ? [each.definition] : [],
  )
  .filter(({ name }) => !READING.includes(name));
const variables = new Map(roles.flatMap(({ vars }) => Object.entries(vars.properties)));

/** One inventory of a variable. */
interface Stop {
  readonly label: string;
  readonly values: Values;
  /** Its end state on fresh hosts; undefined if it leaves items as they are. */
  readonly fresh: ReadonlyMap<string, string> | undefined;
}

describe('the path to an inventory does not matter @full', () => {
  let playbook: Playbook;
  let folder = '';
  let known: readonly Circumstance[];
  /** Many variables share the runs without them. */
  const unset = new Map<string, Site>();

  async function without(version: string, values: Values, only?: readonly string[]): Promise<Site> {
    const key = JSON.stringify([version, values, only]);
    const site = unset.get(key) ?? (await new Site(playbook, version, only).run(values));
    unset.set(key, site);
    return site;
  }

  before(async () => {
    playbook = await loadSite();
    folder = mkdtempSync(join(tmpdir(), 'ts-play-variables-'));
    known = circumstances(folder);
  });
  after(() => rmSync(folder, { recursive: true }));

  it('has the variables of all roles in site.ts @ci', () => {
    const schemas = playbook.plays.flatMap((play) => play.roles ?? []).map(({ schema }) => schema);
    const outside = roles.filter(({ vars }) => !schemas.includes(vars)).map(({ name }) => name);
    assert.deepEqual(outside, [], 'add these roles to site.ts, or to READING in this spec');
    assert.ok(variables.size > 140);
  });

  /** Runs the stops in turn. A run may be refused, if it has changed nothing. */
  async function walk(site: Site, stops: readonly Stop[]): Promise<void> {
    for (const [at, { label, values, fresh }] of stops.entries()) {
      if (at === 0) continue;
      const path = `${site.metadata.version}: ${stops[at - 1]?.label}, then ${label}`;
      const before = endState(site);
      const refusal = await site.run(values).then(
        () => undefined,
        (error: unknown) => error,
      );
      if (refusal instanceof PlayError)
        assert.deepEqual(endState(site), before, `${path}: ${refusal.message}`);
      else if (refusal !== undefined) throw refusal;
      else if (fresh) assert.equal(differences(site, fresh).join('\n'), '', path);
    }
  }

  for (const [name, property] of variables)
    it(`for ${name}${name.startsWith('erlang_cookie') ? ' @ci' : ''}`, async () => {
      const own = known.filter(({ of }) => of.test(name));
      const beside: Values = Object.assign({}, ...own.map((each) => each.beside));
      const given = own.findLast((each) => each.values)?.values ?? candidates(property);
      const inventories = given.map((value) => ({
        value,
        values: Object.assign({ ...beside, [name]: value }, ...own.map((each) => each.along?.(value))),
      }));
      const invalid: string[] = [];
      let isTested = false;
      for (const version of own.findLast((each) => each.versions)?.versions ?? ['3.13.7']) {
        // To save time, a role that reads none of the variables is left out.
        const set = inventories.flatMap(({ values }) => Object.keys(values));
        const { reads } = await without(version, beside);
        const only = [...reads].flatMap(([role, read]) => (set.some((each) => read.has(each)) ? role : []));
        // Both open the ports, and both make a broker a member.
        if (only.includes('rabbit-config')) only.push('rabbit-join');
        const stops: Stop[] = [];
        let first: Site | undefined;
        for (const { value, values } of inventories) {
          const label = JSON.stringify(value);
          try {
            const site = await new Site(playbook, version, only).run(values);
            stops.push({ label, values, fresh: isHandsOff(name, value) ? undefined : endState(site) });
            first ??= site;
          } catch (error) {
            if (!(error instanceof PlayError)) throw error;
            invalid.push(`${label}: ${error.message} ${error.why ?? ''}`);
          }
        }
        if (first === undefined) continue;
        const removed = {
          label: 'unset',
          values: beside,
          fresh: endState(await without(version, beside, only)),
        };
        await walk(first, [...stops, removed, ...stops.slice(0, 1)]);
        isTested = true;
      }
      assert.ok(
        isTested,
        `no valid value of ${name} is known: add \`examples\` to its schema, or the variables and files that it needs to circumstances.ts\n${invalid.join('\n')}`,
      );
    });
});
