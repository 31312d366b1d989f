// @ts-check
// `node spec/compat/record-histories.mjs COMMIT` has a release run a playbook on Temporal, and stores the histories of its workflow
// with the events that its client has shown.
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
const [commit = ''] = process.argv.slice(2);
const start = [join(buildRelease(commit), 'lib/bin.mjs')];

await withFleet(
  async (fleet) => {
    fleet.env['TS_PLAY_HASH_KEY'] = 'key of the fixture';
    fleet.write({
      'site.mjs': PLAYBOOK,
      'hosts.yml': 'all:\n  vars: { ansible_connection: local }\n  hosts:\n    h[1:4]:\n',
    });
    await fleet.worker('');
    const { id, events } = await fleet.submit([
      'site.mjs',
      '-i',
      'hosts.yml',
      '--slice',
      '1',
      '--output',
      'json',
    ]).ended;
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
      new URL(`fixtures/${commit}/histories.json`, import.meta.url),
      `${withoutAbsolutePaths(text)}\n`,
    );
  },
  { start, settings: ['--dynamic-config-value', 'limit.historyCount.suggestContinueAsNew=25'] },
);
