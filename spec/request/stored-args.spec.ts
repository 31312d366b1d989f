import assert from 'node:assert/strict';
import { storedArgs } from '../../lib/job/hidden.ts';

describe('the command line in a journal @ci', () => {
  it('masks variables, but not the paths and names that resume needs', () => {
    const request = {
      playbook: 'shop.ts',
      inventory: ['shop.yml'],
      tags: ['shop', 'db'],
      extraVars: ['@shop.json', 'pw=shop'],
    };
    const names = ['shop.ts', '-ishop.yml', '--tags=shop,db', '-e', '@shop.json', '-e'];
    const stored = storedArgs([...names, 'pw=shop'], request, (text) => text.replaceAll('shop', '***'));
    assert.deepEqual(stored, [...names, 'pw=***']);
  });
});
