import assert from 'node:assert/strict';
import { type Script, type StepContext, sh, type Task } from '../../lib/index.ts';
import { type HaproxyVars, haproxySettings } from '../../roles/domain/settings/haproxy.ts';
import { type KeepalivedVars, keepalivedSettings } from '../../roles/domain/settings/keepalived.ts';
import { Sandbox } from '../support/sandbox.ts';
import { argumentsOf, type Facts, hostsWith, ipOutput, scene } from './scene.ts';

export const VIP = '192.0.2.200';
export const SECOND_VIP = '192.0.2.201';
const REQUIRED = {
  haproxy_stats_password: 'a-long-enough-one',
  keepalived_auth_pass: 's3cretpw',
  keepalived_vips: [`${VIP}/24`],
};

export const haproxyHosts = (...inventory: readonly object[]) =>
  hostsWith<HaproxyVars>(
    haproxySettings,
    inventory.map((vars) => ({ ...REQUIRED, ...vars })),
  );

export const keepalivedHosts = (...inventory: readonly object[]) =>
  hostsWith<KeepalivedVars>(
    keepalivedSettings,
    inventory.map((vars) => ({ ...REQUIRED, ...vars })),
  );

export const HEALTHY_KEEPALIVED = `1 (keepalived) S\naddress ${VIP}\naddress ${SECOND_VIP}`;

/** The healthy proxies a and b. Proxy a holds the virtual IP. */
export function keepalivedScene(
  vars: object = {},
  facts: Facts = {},
  rest: Partial<StepContext<KeepalivedVars>> = {},
) {
  const healthy: Facts = {
    network: (host) => `${ipOutput(host === 'a' ? '192.0.2.11' : '192.0.2.12')}\nroute`,
    'IPv4 addresses': (host) => (host === 'a' ? ipOutput('192.0.2.11', VIP) : ipOutput('192.0.2.12')),
    'readiness of Keepalived': HEALTHY_KEEPALIVED,
  };
  return scene(keepalivedHosts(vars, vars), { ...healthy, ...facts }, rest);
}

/** Describes the files and directories of tasks by path, as in `root:root 0644, reload haproxy`. */
export function accessByPath(tasks: readonly Task[]): Record<string, string> {
  const files = tasks
    .filter(({ type }) => type === 'file' || type === 'directory')
    .map((task) => {
      const { path, state, owner, group, mode } = argumentsOf(task);
      const handlers = [task.options.notify ?? []].flat().map(({ name }) => name);
      return [path, [state ?? (mode ? `${owner}:${group} ${mode}` : 'exists'), ...handlers].join(', ')];
    });
  return Object.fromEntries(files);
}

/** Gives each test of the suite a sandbox with a fake systemd. Services run unless the file `stopped` exists. */
export function useSystemd() {
  let box: Sandbox;
  beforeEach(() => {
    box = new Sandbox();
    box.rebase('/run/', '/etc/', '/var/lib/', '/usr/local/', '/usr/app', '/usr/lib/rabbitmq', '/proc/[0-9]');
    box.standIn(
      'systemctl',
      `case $* in
is-active*) [ ! -e @ROOT@/stopped ] ;;
*MainPID*) cat @ROOT@/pid 2>/dev/null || : ;;
'show -p ActiveState -- '*) echo ActiveState=active ;;
*restart*) echo 2 >@ROOT@/pid ;;
esac`,
    );
    for (const program of ['sleep', 'timeout']) box.standIn(program);
  });
  afterEach(() => box.dispose());
  return {
    box: () => box,
    /** Creates files that are older than all others. */
    createOld: (...paths: readonly string[]) =>
      box.run(sh`for path in ${paths}; do mkdir -p "\${path%/*}"; touch -t 202001010000 "$path"; done`),
    /** Runs a script, and returns the verbs with which it started, stopped or reloaded a service. */
    async verbsOf(script: Script): Promise<string> {
      const { code, stderr } = await box.run(script, { setE: true });
      assert.equal(code, 0, stderr);
      const words = box.calls().flatMap(([program, ...args]) => (program === 'systemctl' ? args : []));
      return words.flatMap((word) => /^(?:try-)?(start|stop|reload|restart)\b/.exec(word)?.[1] ?? []).join();
    },
  };
}
