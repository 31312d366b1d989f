import assert from 'node:assert/strict';
import { addressOf, toggled, viewAt } from '../../../lib/extras/html-report/view/address.ts';
import { moveOf } from '../../../lib/extras/html-report/view/keys.ts';
import { segmentsOf, ticksOf } from '../../../lib/extras/html-report/view/segments.ts';
import { selected } from '../../../lib/extras/html-report/view/select.ts';
import { type Grouping, keysOf, rowsOf, treeOf } from '../../../lib/extras/html-report/view/tree.ts';
import type { Item } from '../../../lib/report/record/item.ts';
import type { Detail, PageStatus } from '../../../lib/report/record/page-data.ts';

let last = 0;

function item(
  host: string,
  role: string,
  title: string,
  status: PageStatus = 'ok',
  detail: Detail = {},
): Item {
  last += 1;
  return {
    index: last,
    host,
    place: 0,
    play: 'p',
    role,
    section: role,
    title,
    status,
    start: 0,
    duration: 0,
    detail,
  };
}

const ITEMS = [
  item('web1', 'nginx', 'file /etc/nginx.conf', 'changed', { diff: '+worker_processes 8;' }),
  item('web1', 'users', 'user deploy'),
  item('web2', 'nginx', 'file /etc/nginx.conf', 'failed', { error: { what: 'No space left' } }),
];

function shown(by: Grouping, ...open: readonly string[]): readonly string[] {
  const rows = rowsOf(treeOf(ITEMS, by), by, (key) => open.includes(key));
  return rows.map((row) => `${row.level} ${'group' in row ? row.group.label : row.label}`);
}

describe('the view of a page @ci', () => {
  const found = (text: string, ...statuses: readonly PageStatus[]) =>
    selected(ITEMS, { text, statuses: new Set(statuses) }).map((each) => ITEMS.indexOf(each));

  it('finds tasks that have all words, in names, errors and diffs', () => {
    assert.deepEqual(found(''), [0, 1, 2]);
    assert.deepEqual(found('NGINX web1'), [0]);
    assert.deepEqual(found('worker_processes'), [0]);
    assert.deepEqual(found('space left'), [2]);
    assert.deepEqual(found('web1 space'), []);
  });

  it('finds tasks by their status', () => {
    assert.deepEqual(found('', 'changed'), [0]);
    assert.deepEqual(found('nginx', 'changed', 'failed'), [0, 2]);
    assert.deepEqual(found('deploy', 'changed'), []);
  });

  it('groups tasks by host or by role, without levels that divide nothing', () => {
    assert.deepEqual(shown('host'), ['1 web1', '1 web2']);
    assert.deepEqual(shown('host', 'web1', 'web1\nnginx', 'web2'), [
      '1 web1',
      '2 nginx',
      '3 file /etc/nginx.conf',
      '2 users',
      '1 web2',
      '2 file /etc/nginx.conf',
    ]);
    assert.deepEqual(shown('role', 'nginx'), ['1 nginx', '2 web1', '2 web2', '1 users']);
  });

  it('knows the groups of a task', () => {
    const [first = item('', '', '')] = ITEMS;
    assert.deepEqual(keysOf(first, 'host'), ['web1', 'web1\nnginx']);
    assert.deepEqual(keysOf(first, 'role'), ['nginx', 'nginx\nfile /etc/nginx.conf']);
  });

  it('has an address that leads to the same view', () => {
    assert.equal(addressOf(viewAt('')), '');
    const view = {
      text: 'a & b=c',
      statuses: new Set<PageStatus>(['failed', 'would change']),
      by: 'role',
      task: 17,
    } as const;
    assert.deepEqual(viewAt(addressOf(view)), view);
    assert.deepEqual(viewAt('#status=nonsense&by=x&task=-1'), viewAt(''));
  });

  it('adds and removes a status of the filter', () => {
    const both = toggled(new Set(['ok']), 'failed');
    assert.deepEqual([...both], ['failed', 'ok']);
    assert.deepEqual([...toggled(both, 'ok')], ['failed']);
  });

  it('shows the worst status where tasks fall together in the timeline', () => {
    const at = (status: PageStatus, start: number, duration: number): Item => ({
      ...item('h', 'r', 't', status),
      start,
      duration,
    });
    const segments = segmentsOf([at('ok', 0, 499), at('changed', 200, 99), at('failed', 900, 100)], 1000);
    assert.deepEqual(
      segments.map(({ status, from, to }) => [status, from, to]),
      [
        ['ok', 0, 0.2],
        ['changed', 0.2, 0.3],
        ['ok', 0.3, 0.5],
        ['failed', 0.9, 1],
      ],
    );
  });

  it('has round times on the axis', () => {
    assert.deepEqual(ticksOf(600_000, 5), [0, 120_000, 240_000, 360_000, 480_000]);
    assert.deepEqual(ticksOf(700, 5), [0, 200, 400, 600]);
    assert.deepEqual(ticksOf(0, 5), []);
  });

  it('moves with the keys of a tree', () => {
    const rows = rowsOf(treeOf(ITEMS, 'host'), 'host', (key) => key === 'web1');
    const moves = ['ArrowDown', 'End', 'ArrowRight', 'ArrowLeft', 'Enter', 'x'].map((key) =>
      moveOf(key, 1, rows),
    );
    assert.deepEqual(moves, [
      { to: 2 },
      { to: 3 },
      { to: 1, press: true },
      { to: 0 },
      { to: 1, press: true },
      undefined,
    ]);
    assert.deepEqual(moveOf('ArrowLeft', 0, rows), { to: 0, press: true });
  });
});
