import assert from 'node:assert/strict';
import type { Evidence } from '../../../../roles/domain/rabbitmq/boot/evidence.ts';
import { findNode } from '../../../../roles/operations/rabbit-forget/index.ts';

const disk = { members: ['rabbit@a', 'rabbit@b.example'] } as unknown as Evidence;

describe('the node to forget', () => {
  const found = (name: string, known = disk) => findNode(name, new Map([['a', known]]), []);

  it('is found by its name or its host name, also without the domain', () => {
    assert.equal(found('rabbit@a'), 'rabbit@a');
    assert.equal(found('b.example'), 'rabbit@b.example');
    assert.equal(found('b'), 'rabbit@b.example');
  });

  it('is refused if several members have that host name in different domains', () => {
    const two = { members: ['rabbit@b.one', 'rabbit@b.two'] } as unknown as Evidence;
    assert.equal(found('b.two', two), 'rabbit@b.two');
    assert.throws(() => found('b', two), /several nodes .* b: specify one of rabbit@b\.one, rabbit@b\.two$/);
  });

  it('is undefined if no member has that name', () => {
    assert.equal(found('b.other'), undefined);
    assert.equal(found('rabbit@c'), undefined);
  });
});
