import assert from 'node:assert/strict';
import { touch } from '../../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('undo after a change of the time zone @ci', () => {
  const world = eachWorld();
  /** The scripts see this zone, as those of releases before 0.6.0 did. */
  const inZone = (zone: string) => ({ connect: async () => rewriting(world(), [['TZ=UTC0', `TZ=${zone}`]]) });

  for (const [edit, expected] of [
    [':', [0, '']],
    ["touch -r log -d '+1 hour' log", [2, 'log']],
  ] as const)
    it(`compares the times of files as instants: ${edit}`, async () => {
      await world().change([touch({ path: world().at('log') })], inZone('NST3:30'));
      assert.match(world().sh('cat ../store/*/*.after'), / -0330 /);
      world().sh(edit);
      assert.deepEqual([(await world().undo()).exitCode, world().sh('ls')], expected);
    });
});
