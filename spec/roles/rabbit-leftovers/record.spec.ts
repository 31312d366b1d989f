import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { file } from '../../../lib/index.ts';
import {
  askMade,
  createdOnHost,
  forgottenOnHost,
  HOST_RECORD,
} from '../../../roles/domain/ownership/on-host.ts';
import { rabbitLeftovers } from '../../../roles/rabbit-leftovers/index.ts';
import { knownHost } from '../../known-host.ts';
import { converge, HOSTILE, inEveryShell } from '../../support/sandbox.ts';
import { context } from '../domain/rabbitmq/nodes.ts';

inEveryShell('the record of what ts-play made on a host', (box) => {
  const host = knownHost('one');
  const recorded = async () => askMade.parse(await box().run(askMade.script));
  async function write(name: string, content: string): Promise<void> {
    for (const task of createdOnHost(host, [file({ path: box().path(name), content })], /^/))
      await converge(box(), task);
  }

  beforeEach(() => box().rebase('/var/lib/ts-play'));

  it('has the files that were created, until they are forgotten', async () => {
    writeFileSync(box().path('theirs'), 'old');
    await write('theirs', 'new');
    assert.deepEqual(await recorded(), { things: [], hasOthers: false });
    const names = HOSTILE.filter((name) => !name.includes('\n'));
    for (const name of names) await write(name, 'new');
    const items = names.map((name) => ({ what: 'file', name: box().path(name) }) as const);
    assert.deepEqual((await recorded()).things, items);
    await converge(box(), forgottenOnHost({ things: items.slice(1) }));
    assert.deepEqual((await recorded()).things, items.slice(0, 1));
    await converge(box(), forgottenOnHost({ things: items }));
    assert.deepEqual((await recorded()).things, []);
  });

  it('refuses a run if it has a line of another format, or a broken one', async () => {
    mkdirSync(box().path('var/lib/ts-play'), { recursive: true });
    for (const row of ['2 {"what":"plugin","name":"a"}\n', '1 {"what":\n']) {
      writeFileSync(box().path(HOST_RECORD), row);
      appendFileSync(box().path(HOST_RECORD), '1 {"name":"b","what":"plugin"}\n');
      const reply = await box().run(askMade.script);
      const reasons = await rabbitLeftovers.definition.gates?.[0]?.check({
        ...context([], {}).context,
        moment: 'preflight',
        next: [host],
        roles: [],
        query: async (_, fact) => new Map([['one', fact.parse(reply)]]),
      });
      assert.match(String(reasons), /made on one has lines that this ts-play can't read/);
    }
  });
});
