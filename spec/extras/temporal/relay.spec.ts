import assert from 'node:assert/strict';
import { EventEmitter, on } from 'node:events';
import { connectLocal } from '../../../lib/connection/local.ts';
import type { Closing, MailServices } from '../../../lib/extras/temporal/relay/messages.ts';
import { Relays } from '../../../lib/extras/temporal/relay/relays.ts';
import { serveRelay } from '../../../lib/extras/temporal/relay/serve.ts';
import { PlayError } from '../../../lib/index.ts';
import { connectionContract } from '../../connection/contract.ts';

/** Relays whose mailboxes are in memory, and deliver each message twice. */
function inMemory(failure?: Closing['failure']) {
  const bus = new EventEmitter();
  const readers = new Map<string, AsyncIterator<Closing[]>>();
  const [leaving, stopped] = [new AbortController(), new AbortController()];
  const sides = ['caller', 'relay'];
  const connect = async (host: string) => {
    if (host === 'down') throw new PlayError({ kind: 'unreachable', what: 'it is switched off' });
    return connectLocal();
  };
  const mail: MailServices = {
    async openMailbox(_queue, _ticket, key) {
      const mailbox = String(readers.size / 2);
      for (const side of sides) readers.set(mailbox + side, on(bus, mailbox + side));
      if (failure) bus.emit(`${mailbox}caller`, { failure });
      else
        void serveRelay(
          { mailbox, key },
          { mail, connect, leaving: leaving.signal, signal: new AbortController().signal },
        );
      return mailbox;
    },
    post: async (mailbox, message) =>
      [1, 2].every(() => bus.emit(mailbox + sides.find((side) => side !== message.from), message)),
    receive: async (mailbox, side) => (await readers.get(mailbox + side)?.next())?.value[0],
    closeMailbox: async (mailbox) => sides.map((side) => bus.emit(mailbox + side, {})),
  };
  const relays = new Relays({
    mail,
    ticket: '',
    checked: [],
    stop: (reason) => stopped.abort(reason),
    warn() {},
  });
  const open = (host = 'web1') => relays.connect('west', host, {}, stopped.signal);
  return { relays, mail, leaving, stopped: stopped.signal, open };
}

describe('a connection through a relay @ci', () => {
  let zone = inMemory();
  after(() => zone.relays.close());
  const restart = (failure?: Closing['failure']) => {
    zone.relays.close();
    zone = inMemory(failure);
  };

  describe('as a connection', () => connectionContract(() => zone.open()));

  describe('with faults', () => {
    beforeEach(() => restart());

    it('reports the error of an unreachable host', () =>
      assert.rejects(zone.open('down'), { kind: 'unreachable', what: 'it is switched off' }));

    it('is lost with its relay, and opens again through a new relay', async () => {
      const connection = await zone.open();
      const running = connection.run('sleep 60', { onOpen: () => void zone.mail.closeMailbox('0') });
      await assert.rejects(running, { kind: 'unreachable' });
      await assert.rejects(connection.run('exit 0'), { kind: 'unreachable' });
      assert.equal((await (await zone.open()).run('exit 3')).code, 3);
    });

    it('requests a handover but finishes its command if the relay shuts down', async () => {
      const { code } = await (await zone.open()).run('sleep 0.1', { onOpen: () => zone.leaving.abort() });
      await new Promise((resolve) =>
        zone.stopped.aborted ? resolve(0) : zone.stopped.addEventListener('abort', resolve),
      );
      assert.deepEqual([code, zone.stopped.reason], [0, 'handover']);
    });

    it('stops the run if the relay cannot load it', async () => {
      restart({ exitCode: 1, error: { kind: 'input', what: 'there is no vault password' } });
      await assert.rejects(zone.open(), { kind: 'input', what: 'there is no vault password' });
    });
  });
});
