import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { packageRoot } from '../../lib/util/package.ts';

/** Parses replies in one process, as a host spec does, and checks the logged answers in its parent. */
const PROGRAM = `import { execFileSync } from 'node:child_process';
import { answerLog, checkAnswers, hasData, loggedAnswers } from './spec/runner/answers.mjs';
const child = \`import { gzipSync } from 'node:zlib';
import { answerIn } from './dist/roles/domain/rabbitmq/erlang/reader.js';
for (const [id, value] of JSON.parse(process.argv[1]))
  answerIn({ stdout: 'TSPLAY:' + gzipSync(JSON.stringify(value)).toString('base64') + ':END' }, id);\`;
execFileSync(process.execPath, ['--input-type=module', '-e', child, process.argv[1]], { env: answerLog('one') });
answerLog('other');
if (loggedAnswers(['other']).length > 0) throw new Error('a spec has the answers of another one');
const answers = loggedAnswers();
const { failures } = await checkAnswers(answers);
console.log(JSON.stringify({ failures, withData: answers.filter(hasData).map(({ id }) => id) }));`;

describe('the check of the answers of broker queries @full', function () {
  this.timeout('5m');

  it('finds a renamed key, a wrong type and an undeclared query, and accepts the rest', () => {
    const item = { what: 'exchange', vhost: '/', name: 'x' };
    const lists =
      'can held permissions topicPermissions parameters globalParameters policies exchanges queues bindings featureFlags';
    const empty = Object.fromEntries(lists.split(' ').map((key) => [key, []]));
    const answers = [
      ['entities:read', { ...empty, version: '4.0.5', running: false, vhosts: null, users: null }],
      ['plugins:dependents', [{ plugin: 'p', item }]],
      ['plugins:dependents', [{ plugin: 'p', thing: item }]],
      ['made:bindings', [...Array(20).fill(1), 'one']],
      ['clients:count_by_user', []],
      ['plugins:state', null],
      ['plugins:other', 1],
    ];
    const args = ['--input-type=module', '-e', PROGRAM, JSON.stringify(answers)];
    const { failures, withData } = JSON.parse(
      execFileSync(process.execPath, args, { cwd: packageRoot, encoding: 'utf8' }),
    );
    assert.match(
      failures.sort().join('\n'),
      /^made:bindings: .*'string'.*\nplugins:dependents: .*thing.*\nplugins:other has no declared type$/,
    );
    assert.deepEqual(
      [...new Set(withData)],
      ['entities:read', 'plugins:dependents', 'made:bindings', 'plugins:other'],
    );
  });
});
