import assert from 'node:assert/strict';
import { withStubs } from '../domain/rabbitmq/erlang/stubbed.ts';

/** Whether the process that marks a boot still exists when the application is stopped. */
function stopsDuringBoot(setup: string): string {
  const stubs = '({rabbit, stop}, []) -> put(booting, is_pid(whereis(rabbit_boot))), ok';
  return withStubs(['join_steps:stop'], stubs, `${setup}, ok = Join_steps@stop(), get(booting)`);
}

const bootOf = (milliseconds: string) => `register(rabbit_boot, spawn(timer, sleep, [${milliseconds}]))`;

describe('the stop of a broker that is about to join @ci', () => {
  it('waits for the end of a boot that systemd has already reported', () =>
    assert.equal(stopsDuringBoot(bootOf('500')), 'false'));

  it('stops a broker that has booted earlier', () => assert.equal(stopsDuringBoot('ok'), 'false'));

  it('does not wait forever for a boot that has left its process behind @full', () =>
    assert.equal(stopsDuringBoot(bootOf('infinity')), 'true'));
});
