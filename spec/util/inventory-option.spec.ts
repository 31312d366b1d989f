import assert from 'node:assert/strict';
import { inventoryOption, requestedInventory } from '../../lib/util/inventory-option.ts';
import { inNewScope } from '../../lib/util/run-scope.ts';

describe('the inventory in a printed command', () => {
  it('is that of the current run, and none outside a run', () => {
    const optionFor = (source: string) => {
      requestedInventory().sources = [source];
      return inventoryOption();
    };
    assert.equal(
      inNewScope(() => optionFor('my hosts.yml')),
      " -i 'my hosts.yml'",
    );
    assert.equal(optionFor('hosts.yml'), '');
  });
});
