import assert from 'node:assert/strict';
import type { Progress } from '../../../../lib/extras/ansible/play/progress.ts';
import { Transport } from '../../../../lib/extras/ansible/play/transport.ts';
import type { ExternalJob } from '../../../../lib/extras/ansible/run/jobs.ts';
import { Cause } from '../../../../lib/util/cause.ts';
import { PlayError } from '../../../../lib/util/errors.ts';

describe("an error in the transport of Ansible's commands @ci", () => {
  function failWith(what: string, cause?: Cause) {
    const job: Pick<ExternalJob, 'host'> = {
      host() {
        throw new PlayError({ kind: 'failed', what, cause });
      },
    };
    const transport = new Transport(job as ExternalJob, { hasBegun: true } as Progress);
    const reply = transport.carry(
      {
        type: 'exec',
        host: 'one',
        login: {},
        folder: null,
        command: ':',
        stdin: '',
        user: null,
        flags: null,
      },
      new AbortController().signal,
    );
    return { transport, reply };
  }

  it('fails only the task once the play has begun, so that rescue applies', async () => {
    assert.deepEqual(await failWith('the host is locked').reply, { failure: 'one: the host is locked' });
  });

  it('is a lost connection if the host has restarted during the command', async () => {
    const { transport, reply } = failWith('the host restarted during the change', new Cause('restarted'));
    await assert.rejects(reply, /restarted/);
    assert.equal(transport.errorIn('', 'one')?.kind, 'unreachable');
  });
});
