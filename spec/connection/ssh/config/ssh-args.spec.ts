import assert from 'node:assert/strict';
import { parseSshArgs } from '../../../../lib/connection/ssh/config/ssh-args.ts';

describe('parseSshArgs @ci', () => {
  it('reads the supported options in every syntax', () => {
    const text = [
      '-o StrictHostKeyChecking=accept-new',
      '-oConnectTimeout=20',
      "-o 'ServerAliveInterval 30' -o serveralivecountmax=5",
      '-p 2222 -ldeploy',
      '-i ~/.ssh/one -o IdentityFile="/keys/second one" -o IdentitiesOnly=yes',
    ].join(' ');
    assert.deepEqual(parseSshArgs(text), {
      hostKeyChecking: 'accept-new',
      connectTimeoutMs: 20_000,
      keepaliveIntervalMs: 30_000,
      keepaliveCountMax: 5,
      port: 2222,
      user: 'deploy',
      identityFiles: ['~/.ssh/one', '/keys/second one'],
      identitiesOnly: true,
      ignored: [],
    });
  });

  it('reads every value of StrictHostKeyChecking', () => {
    const checking = (word: string) => parseSshArgs(`-o StrictHostKeyChecking=${word}`).hostKeyChecking;
    assert.deepEqual(['yes', 'ask', 'no', 'off', 'accept-new', 'Yes'].map(checking), [
      'strict',
      'strict',
      'off',
      'off',
      'accept-new',
      'strict',
    ]);
    assert.throws(() => checking('maybe'), /must be yes, no or accept-new, not maybe/);
  });

  it('reads several known_hosts files, also quoted', () => {
    const { userKnownHostsFiles, globalKnownHostsFiles } = parseSshArgs(
      `-o UserKnownHostsFile="/a /b" -o 'GlobalKnownHostsFile="/c d"'`,
    );
    assert.deepEqual(userKnownHostsFiles, ['/a', '/b']);
    assert.deepEqual(globalKnownHostsFiles, ['/c d']);
  });

  it('uses the first value of an option, like OpenSSH', () => {
    assert.equal(parseSshArgs('-p 1 -p 2 -o Port=3').port, 1);
  });

  it('reads jump hosts and proxies, of which the first counts', () => {
    const proxy = (text: string) => parseSshArgs(text, 'hosts.yml:3').proxy;
    const from = 'hosts.yml:3';
    assert.deepEqual(proxy('-o ProxyJump=bastion'), { kind: 'jump', value: 'bastion', from });
    assert.deepEqual(proxy('-J a@b:22,c -o ProxyJump=d'), { kind: 'jump', value: 'a@b:22,c', from });
    assert.deepEqual(proxy('-o ProxyCommand="ssh -W %h:%p bastion"'), {
      kind: 'command',
      value: 'ssh -W %h:%p bastion',
      from,
    });
    assert.equal(proxy('-o ProxyCommand=none -J bastion')?.kind, 'none');
    assert.equal(proxy('-J none -o ProxyCommand=nc')?.kind, 'command');
  });

  it('reads the file of -F, the address family and the settings of host keys', () => {
    const { configFile, addressFamily, hostKeyAlias, identityAgent, certificateFiles } = parseSshArgs(
      '-F ssh.cfg -6 -o HostKeyAlias=web -o IdentityAgent=none -o CertificateFile=~/a-cert.pub',
    );
    assert.deepEqual([configFile, addressFamily, hostKeyAlias, identityAgent], ['ssh.cfg', 6, 'web', 'none']);
    assert.deepEqual(certificateFiles, ['~/a-cert.pub']);
  });

  it('lists the ignored options, except harmless ones', () => {
    assert.deepEqual(
      parseSshArgs('-C -q -vv -o ControlMaster=auto -o ControlPersist=60s -o LogLevel=ERROR').ignored,
      [],
    );
    assert.deepEqual(parseSshArgs('-o Tunnel=yes -L 1:b:2 -X word').ignored, [
      '-o Tunnel=yes',
      '-L 1:b:2',
      '-X',
      'word',
    ]);
  });

  it('reads ForwardAgent, which -A and -a override', () => {
    const given = [
      '-C',
      '-o ForwardAgent=yes -o ForwardAgent=no',
      '-o ForwardAgent=no -CA',
      '-o ForwardAgent=yes -a',
    ];
    assert.deepEqual(
      given.map((text) => parseSshArgs(text).forwardAgent),
      [undefined, 'yes', 'yes', 'no'],
    );
  });

  it('reads the allowed authentication methods', () => {
    const { authentications, preferredAuthentications } = parseSshArgs(
      '-o PubkeyAuthentication=no -o PubkeyAuthentication=yes -o PreferredAuthentications=password,publickey',
    );
    assert.deepEqual(authentications, { publickey: false });
    assert.deepEqual(preferredAuthentications, ['password', 'publickey']);
  });

  it('reads durations', () => {
    assert.equal(parseSshArgs('-o ConnectTimeout=1m30s').connectTimeoutMs, 90_000);
    assert.equal(parseSshArgs('-o ConnectTimeout=none').connectTimeoutMs, undefined);
  });

  it('refuses malformed options', () => {
    assert.throws(() => parseSshArgs('-p many'), /Port must be a whole number from 1 to 65535, not many/);
    assert.throws(() => parseSshArgs('-o Port'), /is not NAME=VALUE/);
    assert.throws(() => parseSshArgs('-i'), /-i needs a value/);
    assert.throws(() => parseSshArgs('-i "open'), /quote is not closed/);
  });
});
