import assert from 'node:assert/strict';
import type { Answer } from '../../../../roles/domain/rabbitmq/erlang/reader.ts';
import { refusedBy, type Usage, usageProblems } from '../../../../roles/operations/rabbit-upgrade/refused.ts';

const found = { frame_max: ['old client'], transient_nonexcl_queues: ['tmp on /'] };
const node = (version: string, ...permitted: string[]) => ({ version, permitted, found });

describe('clients and queues that the new version refuses', () => {
  it('are named by the upgrade that reaches that version', () => {
    assert.deepEqual(refusedBy({ version: '4.0.5' }, [node('3.13.7')]), []);
    assert.match(
      refusedBy({ version: '4.2.5' }, [node('3.13.7')]).join(),
      /frame_max below 8192: old client;/,
    );
    assert.deepEqual(refusedBy({ version: '4.2.5' }, [node('4.1.3')]), []);
  });

  it('include TLS links without a verify option when Erlang reaches 26', () => {
    const linked = (erlang: string) => [
      { ...node('3.12.13'), erlang, found: { unverified_tls: ['shovel s on /'] } },
    ];
    assert.match(
      refusedBy({ version: '3.12.13', erlang: '1:26.2.5-1' }, linked('25')).join(),
      /shovel s on \/; add verify/,
    );
    assert.equal(refusedBy({ version: '3.13.7' }, linked('25')).length, 1);
    assert.deepEqual(refusedBy({ version: '3.12.14' }, linked('25')), []);
    assert.deepEqual(refusedBy({ version: '3.13.7' }, linked('26')), []);
  });

  it('can be overridden, unless they prevent the boot or that is unknown', () => {
    const overridden = (from: string, version: string, answer: Answer<Usage>) =>
      usageProblems(from, { version }, new Map([['a', answer]]), () => true).join();
    assert.equal(overridden('3.13.7', '4.2.5', { state: 'answered', value: node('3.13.7') }), '');
    assert.match(
      overridden('4.2.5', '4.3.6', { state: 'answered', value: node('4.2.5') }),
      /tmp on \/;.*cannot boot$/,
    );
    assert.equal(overridden('4.1.3', '4.2.5', { state: 'failed', why: 'badarg' }), '');
    assert.match(
      overridden('4.2.5', '4.3.6', { state: 'failed', why: 'badarg' }),
      /could not be checked \(badarg\)\. See/,
    );
  });

  it('are accepted only if all nodes permit the deprecated feature', () => {
    const permits = node('4.2.5', 'transient_nonexcl_queues');
    assert.match(
      refusedBy({ version: '4.3.0' }, [permits, node('4.2.5')]).join(),
      /nor exclusive: tmp on \/;/,
    );
    assert.deepEqual(refusedBy({ version: '4.3.0' }, [permits, permits]), []);
  });
});
