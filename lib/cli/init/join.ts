import { appendFileSync, existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { inputError } from '../../util/errors.ts';
import { configIn } from '../../util/files/find-config.ts';
import { packageRoot, version } from '../../util/package.ts';
import { quote } from '../../util/sh.ts';
import type { AnsibleRepository } from './ansible-repository.ts';
import { joiningFiles } from './files.ts';
import { ownSource } from './own-source.ts';
import { nameFor, write } from './write-project.ts';

/**
 * Adds what ts-play needs to an Ansible repository, and returns the next commands. It changes no file but `.gitignore`.
 * @throws PlayError `input` if Ansible would read the new files as inventories; then nothing is written
 */
export async function joinRepository(
  root: string,
  repository: AnsibleRepository,
  report: (path: string, verb?: string) => void,
): Promise<readonly string[]> {
  const real = (path: string) => join(realpathSync(path), '/');
  if (repository.defaults.some((source) => existsSync(source) && real(root).startsWith(real(source))))
    throw inputError("the whole directory is Ansible's inventory", {
      why: 'Ansible would read package.json and node_modules as inventories, and run the scripts among them',
      next: `name the files in ansible.cfg, and run init again: inventory = ${repository.inventories.join(',') || 'FILE'}`,
    });
  const has = (path: string) => existsSync(join(root, path));
  const own = await ownSource(packageRoot, version());
  const isPackage = has('package.json');
  const files = { ...joiningFiles(nameFor(resolve(root)), own.dependency), ...own.files };
  for (const [path, text] of Object.entries(files)) {
    // A tsconfig.json would change how an existing package is compiled.
    if (has(path) || { 'ts-play.config.ts': configIn(root), 'tsconfig.json': isPackage }[path]) continue;
    await write(join(root, path), text);
    report(path);
  }
  // ansible-lint also skips what .gitignore lists, and some packages contain YAML.
  const ignored = has('.gitignore') ? readFileSync(join(root, '.gitignore'), 'utf8') : undefined;
  if (!/^\/?node_modules\/?$/m.test(ignored ?? '')) {
    const end = ignored?.includes('\r\n') ? '\r\n' : '\n';
    appendFileSync(join(root, '.gitignore'), `${/[^\n]$/.test(ignored ?? '') ? end : ''}node_modules/${end}`);
    report('.gitignore', ignored === undefined ? undefined : 'appended to');
  }
  return [`  npm install${isPackage ? ` ${own.dependency}` : ''}`, ...firstCommands(repository)];
}

function firstCommands({ playbooks, inventories, defaults }: AnsibleRepository): readonly string[] {
  const named = (name: string) => playbooks.find((path) => new RegExp(`(^|/)${name}\\.ya?ml$`).test(path));
  const playbook = quote(named('site') ?? named('main') ?? playbooks[0] ?? 'PLAYBOOK.yml');
  const args = defaults.length > 0 ? playbook : `${playbook} -i ${quote(inventories[0] ?? 'INVENTORY')}`;
  const choice = (kind: string, paths: readonly string[]) =>
    paths.length < 2 ? [] : [`Your ${kind}: ${paths.slice(0, 8).join(', ')}${paths[8] ? ', …' : ''}`];
  return [
    `  npx ts-play ${args} --list-hosts  # contacts no host`,
    `  npx ts-play drift ${args}         # what differs on the hosts, in check mode\n`,
    ...choice('playbooks', playbooks),
    ...choice('inventories', defaults.length > 0 ? [] : inventories),
    'To port a role, follow node_modules/ts-play/docs/guide/porting.md',
  ];
}
