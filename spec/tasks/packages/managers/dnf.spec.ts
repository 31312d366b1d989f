import assert from 'node:assert/strict';
import { dnfRepository } from '../../../../lib/tasks/packages/managers/dnf-repository.ts';
import { parseDnfPlan } from '../../../../lib/tasks/packages/managers/dnf-table.ts';

describe('a repository for dnf', () => {
  const want = { name: 'rabbit', url: 'https://repo.example.com/$basearch', key: 'KEY\n' };
  const file = (packages?: readonly string[]) =>
    dnfRepository('dnf', { ...want, packages }).files[1]?.content ?? '';

  it('requires the signature of its key', () => {
    assert.equal(dnfRepository('dnf', want).files[0]?.content, 'KEY\n');
    assert.equal(
      file(),
      `[rabbit]
name=rabbit
baseurl=https://repo.example.com/$basearch
enabled=1
gpgcheck=1
gpgkey=file:///etc/pki/rpm-gpg/rabbit.asc
`,
    );
  });

  it('has priority only for the named packages', () => {
    const [named = '', others = ''] = String(file(['rabbitmq-server', 'erlang*'])).split('\n\n');
    assert.match(named, /^\[rabbit\]\n.*\nincludepkgs=rabbitmq-server erlang\*\npriority=10$/s);
    assert.match(others, /^\[rabbit-others\]\n.*\nexcludepkgs=rabbitmq-server erlang\*\npriority=199\n$/s);
  });

  it('has priority only for a series of them', () => {
    const { files } = dnfRepository('dnf', { ...want, packages: ['erlang'], series: '27' });
    assert.match(String(files[1]?.content), /includepkgs=erlang-27 erlang-27\.\*\n.*excludepkgs=erlang-27 /s);
  });

  it('has no suite', () => {
    assert.throws(() => dnfRepository('dnf', { ...want, suite: 'bookworm' }), /neither suite nor components/);
  });
});

describe('the plan of dnf', () => {
  it('lists what is installed and replaced, not what is removed', () => {
    const table = `Last metadata expiration check: 0:01:07 ago on Thu Dec 17 20:52:37 2026.
Dependencies resolved.
================================================================================
 Package                                    Arch    Version             Repo
                                                                            Size
================================================================================
Installing:
 rabbitmq-server                            x86_64  3.10.8-1            lab  22 M
     replacing  rabbit.x86_64 1-1
Installing dependencies:
 a-package-with-a-very-long-name-that-wraps-lines-in-tables
                                            noarch  2:1.0-1.el9         lab 6.4 k
Downgrading:
 erlang                                     x86_64  25.2.3-1            lab  31 M
Removing:
 old                                        x86_64  1-1                 @lab   2

Transaction Summary
================================================================================
Install  2 Packages
Operation aborted.`;
    assert.deepEqual(
      [...parseDnfPlan(table)],
      [
        ['rabbitmq-server', '3.10.8-1'],
        ['a-package-with-a-very-long-name-that-wraps-lines-in-tables', '2:1.0-1.el9'],
        ['erlang', '25.2.3-1'],
      ],
    );
  });
});
