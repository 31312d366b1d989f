import assert from 'node:assert/strict';
import { definedEntities } from '../../../roles/domain/rabbitmq/entities/definitions.ts';
import type { Entities } from '../../../roles/domain/rabbitmq/facts/entities.ts';

const EMPTY = { globalParameters: [] } as unknown as Entities;

/** What the broker is given for the global parameters of a file. */
function imported(file: object): unknown {
  const edits = definedEntities(JSON.stringify(file)).flatMap((each) => each.edits(EMPTY, []));
  const all = edits.flatMap((edit) =>
    edit.do === 'import' ? (edit.definitions['global_parameters'] ?? []) : [],
  );
  return all.map(({ value }) => value);
}

describe('the global parameters of a definitions file', () => {
  const named = (...values: readonly unknown[]) => values.map((value, at) => ({ name: `p${at}`, value }));

  it('are objects again if a broker has exported them as pairs', () => {
    const global_parameters = named([['1883', 'shop']], [], [[1, 2]], ['a', 'b']);
    assert.deepEqual(imported({ rabbitmq_version: '3.10.8', global_parameters }), [
      { 1883: 'shop' },
      [],
      [[1, 2]],
      ['a', 'b'],
    ]);
    assert.deepEqual(imported({ global_parameters: named([['a', 1]]) }), [[['a', 1]]]);
  });

  it('lack the id of the other cluster, and its record of what ts-play made', () => {
    const global_parameters = ['internal_cluster_id', 'ts-play-made', 'own'].map((name) => ({
      name,
      value: name,
    }));
    assert.deepEqual(imported({ global_parameters }), ['own']);
  });
});
