import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { authorizedKey } from '../../../lib/index.ts';
import { emptyFolder, meetContract, publicKey, runHere, textCases } from '../../support/local-contract.ts';

describe('authorizedKey', () => {
  const root = emptyFolder();
  const [key, other] = [publicKey(1), publicKey(2)];
  const want = { user: userInfo().username, path: `${root}/keys`, key };
  const options = 'no-pty,command="echo ssh-rsa AAAA, b"';

  meetContract(
    root,
    textCases(want.path, [
      [
        'creates the file',
        undefined,
        [authorizedKey(want), authorizedKey({ ...want, key: other })],
        `${key}\n${other}\n`,
      ],
      [
        'restricts every copy of a key (ansible#6716)',
        `${key} a\n# ${key}\n\n${key} b`,
        authorizedKey({ ...want, options, comment: 'c d' }),
        `${options} ${key} c d\n# ${key}\n\n`,
      ],
      [
        'writes one line for each set of options of a key (ansible#56894)',
        `${key} old\n${other}\n${key} older`,
        authorizedKey({ ...want, key: [`from="a" ${key}`, other, `from="b" ${key}`], exclusive: true }),
        `from="a" ${key}\nfrom="b" ${key}\n${other}\n`,
      ],
      [
        'removes the last key',
        `# kept\n${key}\n`,
        authorizedKey({ ...want, key: [], exclusive: true }),
        '# kept\n',
      ],
      [
        'writes a repeated line once',
        undefined,
        authorizedKey({ ...want, key: `no-pty ${key}\n${key}\nno-pty ${key}` }),
        `no-pty ${key}\n${key}\n`,
      ],
      [
        'removes a key with any options',
        `${options} ${key} a\n${other}\n`,
        authorizedKey({ ...want, state: 'absent' }),
        `${other}\n`,
      ],
      [
        'removes other keys',
        `# ours\n${other}`,
        authorizedKey({ ...want, key: ['# a', key], exclusive: true }),
        `# ours\n${key}\n`,
      ],
    ]),
  );

  it("refuses tasks that would remove each other's keys", async () => {
    const only = (keys: string[]) => authorizedKey({ ...want, key: keys, exclusive: true });
    assert.equal((await runHere([authorizedKey(want), only([key, other])])).exitCode, 0);
    await assert.rejects(runHere([authorizedKey(want), only([other])]), /different states of keys/);
  });

  it('mends what sshd would ignore', () => {
    const changes = (folder: string, file: string) => {
      const stdout = `7:7::/home/app:/bin/sh\n9:${folder}:a:a\n9:${file}:a:a\n${btoa(key)}`;
      return authorizedKey({ user: 'app', key }).assess({ code: 0, stdout, stderr: '' }, []).changes.length;
    };
    assert.equal(changes('41ed:0:0', '81a4:0:0'), 0);
    assert.equal(changes('41ff:7:7', '8180:7:7'), 1);
    assert.equal(changes('41c0:7:7', '8180:0:0'), 1);
  });

  it('refuses what is no public key', () => {
    for (const wrong of [key.slice(0, -4), '~/.ssh/id.pub', key.replace('ed25519', 'rsa')])
      assert.throws(() => authorizedKey({ ...want, key: wrong }), /not a complete public key/);
    assert.throws(() => authorizedKey({ ...want, key: '', exclusive: true }), /is empty/);
    assert.throws(() => authorizedKey({ ...want, options: 'no-pty, restrict' }), /need quotes/);
  });
});
