import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Verdict } from '../../../roles/domain/migration/report/model.ts';
import { leftOut } from '../../support/left-out.ts';
import { INVENTORY, lab, type Played } from '../support/lab.ts';
import { install } from './applications/application.ts';
import { celery } from './applications/celery.ts';
import { Deployment } from './applications/deployment.ts';
import { USER } from './applications/jobs.ts';
import { mqtt } from './applications/mqtt.ts';
import { durableOslo, oslo } from './applications/oslo.ts';
import { stomp } from './applications/stomp.ts';
import { symfony } from './applications/symfony.ts';
import { erlangData } from './support/erlang-data.ts';
import { playbooksOn, reports } from './support/playbooks.ts';
import { createVhosts, inBroker } from './support/workload.ts';

const KNOWN = [celery, oslo, durableOslo, symfony, stomp, mqtt];
/** `TS_PLAY_MIGRATION_APPS` is `all`, or names with commas between them. */
const WANTED = process.env.TS_PLAY_MIGRATION_APPS ?? celery.name;
const APPLICATIONS =
  WANTED === 'all'
    ? KNOWN
    : WANTED.split(',').map(
        (name) =>
          KNOWN.find((each) => each.name === name) ??
          assert.fail(
            `TS_PLAY_MIGRATION_APPS: ${name} is not all, ${KNOWN.map((each) => each.name).join(', ')}`,
          ),
      );
const OLD = { name: 'hadoop001', address: '192.0.2.11' };
const NEW = { name: 'hadoop002', address: '192.0.2.12' };
/** In this order: the first makes the broker that the second needs. */
const WAYS = [
  { way: 'blue-green', title: 'from 3.10 to 4.0', from: OLD },
  { way: 'migrate-queues', title: 'on 4.0', from: NEW },
] as const;

/** One old broker, which is also the proxy, and one new broker. */
function described(): string {
  const { all } = parse(readFileSync(INVENTORY, 'utf8'));
  const { brokers, proxies } = all.children;
  const only = ({ name, address }: typeof OLD) => ({ [name]: { ansible_host: address } });
  const plugins = APPLICATIONS.flatMap(({ protocol }) => protocol?.plugin ?? []);
  const children = {
    brokers: { vars: { ...brokers.vars, rabbit_entities_plugins: plugins }, hosts: only(OLD) },
    proxies: { vars: proxies.vars, hosts: only(OLD) },
    green: { hosts: only(NEW) },
  };
  return stringify({ all: { ...all, children } });
}

/** Each virtual host also has the classic queue `other`, so that it has a pause in place even if its application's queues stay. */
async function createTenants(host: string, vhosts: readonly string[]): Promise<void> {
  await createVhosts(host, { vhosts, queues: 0, backlog: 0 });
  const user = erlangData(USER.name);
  await inBroker(
    host,
    `rabbit_auth_backend_internal:exists(${user}) orelse rabbit_auth_backend_internal:add_user(${user}, ${erlangData(USER.password)}, <<"spec">>),
[ok = rabbit_auth_backend_internal:set_permissions(${user}, V, <<".*">>, <<".*">>, <<".*">>, <<"spec">>) || V <- ${erlangData(vhosts)}],
[rabbit_amqqueue:declare(rabbit_misc:r(V, queue, <<"other">>), true, false, [], none, <<"spec">>) || V <- ${erlangData(vhosts)}], ok.`,
  );
}

/** The reasons of the report's blockers that concern a virtual host, its queues or its clients. */
function blockersIn(vhost: string, { events }: Played): string {
  const report = events.find((each) => each.type === 'report' && each.title.startsWith('migration'));
  assert.ok(report?.type === 'report');
  const { verdicts }: { verdicts: readonly Verdict[] } = JSON.parse(JSON.stringify(report.data));
  return verdicts
    .filter((each) => (each.vhost ?? each.name) === vhost)
    .flatMap(({ remarks }) => remarks.flatMap(({ blocks, reason }) => (blocks ? reason : [])))
    .join('\n');
}

describe('applications in a migration @full', function () {
  this.timeout('30m');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-applications-'));
  const inventory = join(folder, 'inventory.yml');
  const { run, succeeds } = playbooksOn(inventory);

  before(async () => {
    await Promise.all([
      install(APPLICATIONS),
      lab('down')
        .then(() => lab('up', '--hosts', '1'))
        .then(() => lab('up', '--hosts', '2', '--image', 'trixie')),
    ]);
    writeFileSync(inventory, described());
    await succeeds('site');
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  for (const { name } of KNOWN.filter((each) => !APPLICATIONS.includes(each)))
    leftOut(name, 'set TS_PLAY_MIGRATION_APPS');

  for (const { way, title, from } of WAYS)
    describe(`${way}.ts ${title}`, () => {
      const all = APPLICATIONS.map((each) => new Deployment(each, `${each.name}-${way}`, folder));
      const vhosts = all.map(({ vhost }) => vhost);
      const remedyOf = ({ application, vhost }: Deployment) => application.remedy(way, vhost);
      const scope = way === 'migrate-queues' ? vhosts.flatMap((vhost) => ['--vhost', vhost]) : [];
      const remedies = all.flatMap((each) => remedyOf(each) ?? []);
      let checked: Played;

      before(async () => {
        await createTenants(from.name, vhosts);
        await Promise.all(all.map((each) => each.start(from.address)));
        checked = await run(way, '--check', ...scope);
        const edited = parse(readFileSync(inventory, 'utf8'));
        Object.assign(edited.all.vars, ...remedies.map(({ vars }) => vars));
        writeFileSync(inventory, stringify(edited));
        const stopped = all.filter((each) => remedyOf(each)?.stops);
        await Promise.all(stopped.map((each) => each.suspend()));
        const migrated = await succeeds(way, ...scope, ...remedies.flatMap(({ args = [] }) => args));
        if (way === 'migrate-queues')
          for (const vhost of vhosts)
            assert.match(reports(migrated), new RegExp(`host ${vhost}: .*closed for`));
        for (const each of stopped) each.resume(NEW.address);
        // They work side by side; each test waits for its own.
        for (const each of all) each.finish(NEW.address).catch(() => {});
      });
      after(() => Promise.all(all.map((each) => each.stop())));

      for (const each of all) {
        const { name } = each.application;
        const blocker = remedyOf(each)?.blocker;
        it(`${blocker ? 'blocks' : 'does not block'} for ${name}`, () => {
          assert.match(blockersIn(each.vhost, checked), blocker ?? /^$/);
        });
        it(`lets ${name} finish each job, also in a new queue`, async () => {
          console.log(`        ${await each.finish(NEW.address)}`);
        });
      }
    });
});
