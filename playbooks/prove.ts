import { resolve } from 'node:path';
import { defineParametricPlaybook, PlayError } from 'ts-play';
import { proofParams, proofRun, proofRuns, proofVerdict, undoRun, withController } from 'ts-play/proof';

/** Injects faults, and checks for lost messages. */
export default defineParametricPlaybook({
  name: 'prove',
  description:
    'Injects faults into the cluster while clients publish and consume, and verifies that no confirmed message is lost.',
  examples: ['-i inventory.yml --scenarios kill-leader,cut-link'],
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      ...proofParams.properties,
      scenarios: {
        type: 'string',
        default: 'all',
        description:
          'The scenarios, separated by commas, such as `kill-leader,cut-link:5`. The control scenario always runs.',
      },
      repeats: {
        type: 'integer',
        minimum: 1,
        default: 3,
        description: 'How many times each scenario is run.',
      },
      ledger: {
        type: 'string',
        default: 'proof',
        description: 'The directory for the results (the ledger).',
      },
      really: {
        type: 'string',
        default: 'no',
        description: '`yes` allows real faults on a cluster that is not a lab.',
      },
    },
  },
  async make({
    params: { scenarios, repeats, ledger: folder, really, ...params },
    inventory: given,
    describeRun,
  }) {
    const { inventory, hosts, lab } = withController(given);
    if (lab === undefined && really !== 'yes') {
      throw new PlayError({
        kind: 'input',
        what: 'prove.ts injects real faults, and this cluster is not a lab',
        next: 'to run it anyway: -e really=yes',
      });
    }
    const ledger = resolve(folder);
    const runs = proofRuns(scenarios, repeats, params.spare);
    const inventories = inventory.sources.map((path) => resolve(path));
    const inherited = describeRun && { parent_run: await describeRun() };
    return {
      inventory,
      lock: { name: 'ts-play-prove', hosts: 'brokers' },
      plays: [
        ...runs.map(({ name, scenario, run }) => ({
          name,
          hosts: 'localhost',
          // Continue after a failed run. The verdict reports it as missing.
          always: true,
          become: true,
          roles: [proofRun({ ...params, ...inherited, ledger, scenario, run, inventories })],
          undo: undoRun(ledger, scenario, run, hosts),
        })),
        {
          name: 'verdict',
          hosts: 'localhost',
          always: true,
          become: true,
          roles: [proofVerdict({ ledger, runs: runs.map(({ name }) => name) })],
        },
      ],
    };
  },
});
