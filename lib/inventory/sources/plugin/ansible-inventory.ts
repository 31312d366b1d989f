import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { ansibleEnvironment, ansibleProgram } from '../../../util/ansible-program.ts';
import { currentVault } from '../../../vault/current.ts';
import { answer } from '../script.ts';

const SETTINGS = {
  ANSIBLE_INVENTORY_ENABLED: 'auto,yaml',
  // Otherwise a plugin that fails gives a warning and no hosts.
  ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: 'true',
  // We read group_vars and host_vars ourselves.
  ANSIBLE_VARS_ENABLED: '',
  ANSIBLE_ASK_VAULT_PASS: 'false',
  ANSIBLE_VERBOSITY: '0',
  ANSIBLE_NOCOLOR: 'true',
  ANSIBLE_FORCE_COLOR: 'false',
};

/** Ansible's messages that say nothing about the plugin. */
const NOISE =
  /Plugin configuration YAML file|Invalid characters were found in group names|Completely failed to parse|hosts list is empty|can be disabled by/;

/** One start of a plugin. */
export interface PluginRun {
  readonly name: string;
  readonly file: string;
  /** The sources before it, as an inventory in JSON. */
  readonly earlier: string;
  readonly playbookFolder: string | undefined;
  readonly seconds: number;
}

/** The output of `ansible-inventory` for a plugin's file, and its warnings. @throws PlayError `input` */
export async function listWithAnsible(
  run: PluginRun,
): Promise<{ readonly data: unknown; readonly warnings: readonly string[] }> {
  const { name, file, earlier, playbookFolder, seconds } = run;
  const subject = `the inventory plugin ${name}`;
  const program = ansibleProgram('ansible-inventory', subject);
  const project = [playbookFolder ?? '.', '.', dirname(file)].find((folder) =>
    ['collections', 'inventory_plugins'].some((each) => existsSync(join(folder, each))),
  );
  const base = project === undefined ? [] : ['--playbook-dir', project];
  const folder = await mkdtemp(join(tmpdir(), 'ts-play-inventory-'));
  try {
    await writeFile(join(folder, 'earlier'), earlier, { mode: 0o600 });
    const vault = await vaultPasswords(file, folder);
    // Since ansible-core 2.22, printed data has a mask wherever it contains a secret, such as the vault password.
    const outputFile = join(folder, 'output');
    const { data, stderr } = await answer(
      {
        file,
        subject,
        program,
        outputFile,
        args: [
          '--list',
          '--export',
          `--output=${outputFile}`,
          ...base,
          ...vault.args,
          '-i',
          join(folder, 'earlier'),
          '-i',
          resolve(file),
        ],
        env: { ...ansibleEnvironment(), ...SETTINGS, ...vault.env },
        command: ['ansible-inventory --list', ...base, '-i', file].join(' '),
        reason: (text) => [...messagesIn(text), ...collectionHint(name, text)].join('\n'),
      },
      seconds,
    );
    return { data, warnings: messagesIn(stderr).map((message) => `${subject} (${file}): ${message}`) };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Our passwords for a file that needs them. They reach Ansible through its environment, not through a file. */
async function vaultPasswords(
  file: string,
  folder: string,
): Promise<{ readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> }> {
  const isEncrypted = (await readFile(file, 'utf8')).includes('$ANSIBLE_VAULT');
  const args: string[] = [];
  const env: Record<string, string> = {};
  for (const [index, identity] of (isEncrypted ? currentVault().identities : []).entries()) {
    const variable = `TS_PLAY_VAULT_${index}`;
    await identity.load?.();
    env[variable] = identity.password().toString();
    await writeFile(join(folder, variable), `#!/bin/sh\nprintf %s "$${variable}"\n`, { mode: 0o700 });
    args.push('--vault-id', `${identity.id}@${join(folder, variable)}`);
  }
  return { args, env };
}

/** Each message on one line. The lines of a file that Ansible quotes are left out: they may have secrets. */
function messagesIn(stderr: string): readonly string[] {
  return stderr
    .split(/^(?:\[[A-Z ]+\]:|ERROR!)/m)
    .map((message) => message.replace(/\n(?:\n|Origin: ).*/s, '').replaceAll(/\s+/g, ' '))
    .map((message) => message.replace(/^ ?(?:\* )?/, '').trim())
    .filter((message) => message !== '' && !NOISE.test(message));
}

function collectionHint(name: string, stderr: string): readonly string[] {
  const [collection] = /^\w+\.\w+(?=\.)/.exec(name) ?? [];
  return collection !== undefined && /unknown\s+plugin/.test(stderr)
    ? [`if its collection is missing: ansible-galaxy collection install ${collection}`]
    : [];
}
