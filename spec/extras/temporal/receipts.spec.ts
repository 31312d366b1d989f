import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { action, file, parseInventory, sh, withResult } from '../../../lib/index.ts';
import { Workplace } from '../../cli/command.ts';
import { attempted } from './support/attempts.ts';

const inventory = parseInventory('all: {hosts: {a: {ansible_connection: local}}}', 'hosts.yml');

describe('an action whose result a worker could not store @ci', function () {
  this.timeout(120_000);
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
  });
  afterEach(() => place.dispose());

  const read = (name: string) => (existsSync(place.path(name)) ? readFileSync(place.path(name), 'utf8') : '');
  const logsWith = (word: string) =>
    readdirSync('/dev/shm').filter((name) => {
      try {
        return name.startsWith('ts-play-log-') && readFileSync(`/dev/shm/${name}/out`, 'utf8').includes(word);
      } catch {
        return false;
      }
    });

  /** The server is away from the second run of the script on. @param run identifies the run in the second attempt */
  async function takenOver(word: string, secondCode: number, run = place.path('.')) {
    const log = place.path('log');
    const script = sh`echo >> ${log}; count=$(wc -l < ${log}); echo ${word} $count; [ $count = 1 ] || exit ${secondCode}`;
    const task = () => action({ title: 'count', run: script });
    const tasks = [
      task(),
      ...withResult(task(), ({ stdout }) => [file({ path: place.path('result'), content: stdout })]),
    ];
    const playbook = { plays: [{ name: 'p', hosts: 'all', tasks }] };
    const isAway = () => read('log').length > 1;
    const first = await attempted(playbook, { inventory }, { folder: place.path('.'), isAway });
    const next = await attempted(playbook, { inventory }, { folder: run, left: first.stored });
    assert.equal(read('log'), '\n\n', 'each action has run once');
    return next;
  }
  const newWord = () => randomBytes(8).toString('hex');

  it('gives its own output to the next worker, which removes its log', async () => {
    const word = newWord();
    const { ending, errors } = await takenOver(word, 0);
    assert.deepEqual([ending, errors, read('result').trim(), logsWith(word)], [0, [], `${word} 2`, []]);
  });

  it('fails with its own exit code', async () => {
    const { ending, errors } = await takenOver(newWord(), 7);
    assert.deepEqual([ending, read('result')], [2, '']);
    assert.match(errors.join(), /\b7\b/);
  });

  it('is not repeated if the host has no receipt for it', async () => {
    const word = newWord();
    const { ending, errors } = await takenOver(word, 0, place.path('other'));
    for (const name of logsWith(word)) rmSync(`/dev/shm/${name}`, { recursive: true });
    assert.deepEqual(
      [ending, errors],
      [2, ['its outcome is unknown, because its worker was lost while it ran']],
    );
  });
});
