import assert from 'node:assert/strict';
import { Pages, toPages } from '../../../lib/extras/temporal/pages.ts';
import { MOST_PAYLOAD } from '../../../lib/extras/temporal/protocol.ts';
import { compactHosts, expandHosts } from '../../../lib/extras/temporal/ranges.ts';

describe('the list of 100,000 hosts on Temporal @ci', () => {
  const hosts = Array.from({ length: 100_000 }, (_, at) => `host${at}.eu.example.org`);
  const outline = { ticket: 't', hosts, queues: [], zones: [], plays: [], forks: 1, isCheck: false };

  it('is restored from pages that fit into payloads, in spite of duplicates and other attempts', () => {
    const sent = toPages(outline, 'a');
    assert.ok(sent.every((page) => JSON.stringify(page).length < MOST_PAYLOAD));
    const pages = new Pages();
    for (const page of [...sent.toReversed(), ...sent, ...toPages({ ...outline, hosts: [] }, 'b')])
      pages.add(page);
    assert.deepEqual(pages.outline({ id: 'a', pages: sent.length }).hosts, hosts);
  });

  it('takes a few bytes in an event', () => {
    const events = [{ hosts: hosts.toSpliced(7, 1) }, { hosts: ['other'] }];
    const compact = compactHosts(events, hosts);
    assert.ok(JSON.stringify(compact).length < 100);
    assert.deepEqual(expandHosts(compact, hosts), events);
  });

  it('keeps other names in a long list', () => {
    const names = [...hosts.slice(0, 2000), 'localhost'];
    assert.deepEqual(expandHosts(compactHosts(names, hosts), hosts), names);
  });
});
