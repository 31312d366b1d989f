import { join } from 'node:path';
import { check, defineOperation, file, inputError, sh, step } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { ledgerOf } from './ledger/ledger.ts';
import { renderPage } from './ledger/page.ts';
import type { RunRecord } from './ledger/record.ts';
import { renderLedger } from './ledger/render.ts';
import { verdictParams } from './params.ts';
import { unstartedRuns } from './run/unstarted.ts';

/** Writes the test report, and checks that no message was lost. */
export const proofVerdict = defineOperation({
  name: 'rabbit-prove-verdict',
  ...CLUSTER_ROLE,
  description:
    'Writes the results of the fault-injection test as a report, as JSON and as a web page. Fails when a message was lost or too late.',
  params: verdictParams,
  validate(_params, _hosts, { designOnly }) {
    if (designOnly || process.platform === 'linux') return;
    throw inputError(`prove.ts needs a Linux controller, and this one runs ${process.platform}`, {
      why: 'its test clients and its ledger run as tasks on the controller, and tasks need Linux',
      next: 'run it in a Linux container or virtual machine that reaches the hosts and the virtual IP',
    });
  },
  steps: ({ ledger: folder, runs: names }) => [
    step('write the ledger', async (context) => {
      const [controller] = context.hosts;
      if (context.check || controller === undefined) return;
      const unstarted = await unstartedRuns(context);
      const started = names.filter((name) => !unstarted.includes(name));
      if (started.length === 0 && unstarted.length > 0)
        throw failedError('no fault-injection run has started, so there is no new ledger', {
          next: 'correct the errors of the runs, and run this again',
        });
      const records: RunRecord[] = [];
      for (const name of started) {
        const answers = await context.query([controller], {
          name: `the record of ${name}`,
          fresh: true,
          script: sh`cat ${join(folder, 'runs', `${name}.json`)} 2>/dev/null || :`,
          parse: ({ stdout }) => (stdout === '' ? undefined : (JSON.parse(stdout) as RunRecord)),
        });
        for (const record of answers.values()) if (record !== undefined) records.push(record);
      }
      const ledger = ledgerOf(names, records);
      context.report({ title: 'PROOF', text: renderLedger(ledger), data: { ...ledger, runs: names } });
      const page = join(folder, 'index.html');
      return () => [
        file({ path: join(folder, 'ledger.json'), content: `${JSON.stringify(ledger, null, 1)}\n` }),
        file({ path: page, content: renderPage(ledger) }),
        check({
          that: 'no confirmed message was lost or too late, and the control failed as expected',
          probe: sh`:`,
          holds: () => (ledger.against.length === 0 ? true : ledger.against.join('\n')),
          next: `see ${page}`,
        }),
      ];
    }),
  ],
});
