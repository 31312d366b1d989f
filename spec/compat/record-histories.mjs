// @ts-check
// `node spec/compat/record-histories.mjs COMMIT` has a release run playbooks on Temporal, and stores the histories of each workflow
// with the events that its client has shown.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { withFleet } from '../bench/fleet/fleet.mjs';
import { withoutAbsolutePaths } from './paths.mjs';
import { buildRelease } from './release.mjs';

const PLAYBOOK = `import { action, sh } from 'ts-play';
const greet = ({ name }) => [action({ title: 'greet', run: sh\`echo hello; [ \${name} != h3 ]\` })];
export default { plays: [
  { name: 'roll', hosts: 'all', serial: 2, maxFailed: 1, tasks: greet },
  { name: 'tied', hosts: 'h1,h2', throttle: 1, always: true, tasks: greet },
] };
`;
/** The play `migrate` fails in the first run, which its `allow` lets continue, and succeeds in the resumed run. */
const STRICT_PLAYBOOK = `import { resolve } from 'node:path';
import { action, defineRole, sh } from 'ts-play';
const role = (name, tasks) => defineRole({ name, tasks })();
const schema = role('schema', ({ name }) => [action({ title: \`migrate on \${name}\`, run: sh\`echo hello\` }, { once: true })]);
const start = role('start', () => [action({ title: 'start', run: sh\`echo hello; [ -e \${resolve('ready')} ]\` })]);
export default { plays: [
  { name: 'migrate', hosts: 'h1,h2', allow: ['failed-play'], roles: [schema, start] },
  { name: 'report', hosts: 'h3,h4', ignoreUnreachable: true, tasks: [action({ title: 'report', run: sh\`echo hello\` })] },
] };
`;
const [commit = ''] = process.argv.slice(2);
const release = buildRelease(commit);
const start = [join(release, 'lib/bin.mjs')];
const OPTIONS = ['-i', 'hosts.yml', '--slice', '1', '--output', 'json'];

await withFleet(
  async (fleet) => {
    fleet.env['TS_PLAY_HASH_KEY'] = 'key of the fixture';
    fleet.write({
      'site.mjs': PLAYBOOK,
      'hosts.yml': 'all:\n  vars: { ansible_connection: local }\n  hosts:\n    h[1:4]:\n',
    });
    await fleet.worker('');
    await record(fleet, 'histories', fleet.submit(['site.mjs', ...OPTIONS]));
    Object.assign(fleet.env, { TS_PLAY_JOURNAL: 'true', TS_PLAY_STATE: join(fleet.folder, 'state') });
    fleet.write({ 'strict.mjs': STRICT_PLAYBOOK });
    await record(fleet, 'histories-strict', fleet.submit(['strict.mjs', ...OPTIONS]));
    fleet.write({ ready: '' });
    await record(fleet, 'histories-resumed', fleet.start(['resume']));
  },
  { start, settings: ['--dynamic-config-value', 'limit.historyCount.suggestContinueAsNew=25'] },
);

/**
 * @param {import('../bench/fleet/fleet.mjs').Fleet} fleet
 * @param {string} name
 * @param {import('../extras/temporal/support/fleet.ts').Program} client
 */
async function record(fleet, name, client) {
  const { id, events, output } = await client.ended;
  assert.ok(id, output);
  const show = (/** @type {string[]} */ ...more) =>
    JSON.parse(fleet.server.command('workflow', 'show', '-w', id, '--output', 'json', ...more));
  const histories = [];
  let next = show().events[0].workflowExecutionStartedEventAttributes.firstExecutionRunId;
  while (next) {
    histories.push(show('--run-id', next));
    next = histories.at(-1).events.at(-1).workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId;
  }
  const text = JSON.stringify({ id, events, histories }).replaceAll(`@${hostname()}`, '@worker');
  writeFileSync(
    new URL(`fixtures/${commit}/${name}.json`, import.meta.url),
    `${withoutAbsolutePaths(text)}\n`,
  );
}
