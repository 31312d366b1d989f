import assert from 'node:assert/strict';
import { TagBook } from '../../../../lib/run/prepare/steps/tag-book.ts';
import { thing } from '../../things.ts';

/** The tags of the tasks. The expected selections are those of Ansible 2.14. */
const tasks = ['', 'web', 'db', 'web,db', 'always', 'never', 'never,web', 'always,web'];

function chosen(only: readonly string[], skip: readonly string[] = [], inherited: readonly string[] = []) {
  const selected = new TagBook({ tags: only, skipTags: skip }).selectedBy(inherited);
  return tasks.filter((tags) =>
    selected(thing({ name: 't', value: 'v' }, { tags: tags.split(',').filter(Boolean) })),
  );
}

describe('tags', () => {
  it('select everything except never by default', () => {
    assert.deepEqual(chosen([]), ['', 'web', 'db', 'web,db', 'always', 'always,web']);
    assert.deepEqual(chosen(['all']), ['', 'web', 'db', 'web,db', 'always', 'always,web']);
  });

  it('select the requested tasks, and those with always', () => {
    assert.deepEqual(chosen(['web']), ['web', 'web,db', 'always', 'never,web', 'always,web']);
    assert.deepEqual(chosen(['web', 'db']), ['web', 'db', 'web,db', 'always', 'never,web', 'always,web']);
    assert.deepEqual(chosen(['nowhere']), ['always', 'always,web']);
    assert.deepEqual(chosen(['never']), ['always', 'never', 'never,web', 'always,web']);
  });

  it('include tagged and untagged', () => {
    assert.deepEqual(chosen(['tagged']), ['web', 'db', 'web,db', 'always', 'always,web']);
    assert.deepEqual(chosen(['untagged']), ['', 'always', 'always,web']);
    assert.deepEqual(chosen([], ['tagged']), ['']);
    assert.deepEqual(chosen([], ['untagged']), ['web', 'db', 'web,db', 'always', 'always,web']);
  });

  it('exclude skipped tasks even if they are requested, but always only by name', () => {
    assert.deepEqual(chosen([], ['web']), ['', 'db', 'always']);
    assert.deepEqual(chosen(['web'], ['db']), ['web', 'always', 'never,web', 'always,web']);
    assert.deepEqual(chosen([], ['always']), ['', 'web', 'db', 'web,db']);
    assert.deepEqual(chosen([], ['all']), ['always', 'always,web']);
    assert.deepEqual(chosen([], ['all', 'always']), []);
  });

  it('are inherited from roles and plays', () => {
    assert.deepEqual(chosen(['role'], [], ['role']), tasks);
    assert.deepEqual(chosen([], ['role'], ['role']), []);
    assert.deepEqual(chosen(['untagged'], [], ['role']), ['always', 'always,web']);
  });
});
