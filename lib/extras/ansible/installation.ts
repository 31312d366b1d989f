import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { ansibleEnvironment, ansibleProgram } from '../../util/ansible-program.ts';
import { inputError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { type Computed, cached } from './catalog/cache.ts';

/** The user's own Ansible on the controller. */
export interface Installation {
  /** That of ansible-core, as in `2.14.18`. */
  readonly version: string;
  /** The Python that runs it. */
  readonly python: string;
  /** The folder of its Python package `ansible`. */
  readonly package: string;
}

const OLDEST_MINOR = 14;
const NEWEST_TESTED_MINOR = 22;
/** With these, one program on PATH can stand for several installations. */
const SELECTING_VARIABLES = ['PYTHONPATH', 'PYENV_VERSION', 'ASDF_PYTHON_VERSION', 'VIRTUAL_ENV'];
const SELECTING_FILES = ['.python-version', '.tool-versions'];

/** Finds Ansible through PATH. It is started only if its files have changed. @throws PlayError `input` */
export const findAnsible: () => Installation = perRun(() => {
  const program = ansibleProgram('ansible');
  const key = ['installation', program, process.cwd(), SELECTING_VARIABLES.map((name) => process.env[name])];
  return cached(key, () => ask(program));
});

/** A warning if Ansible is newer than the tested versions. Modules, roles and playbooks depend on some of its internals. */
export function versionWarning(
  { version }: Pick<Installation, 'version'> = findAnsible(),
): string | undefined {
  const [major, minor = 0] = version.split('.').map(Number);
  if (major === 2 && minor <= NEWEST_TESTED_MINOR) return undefined;
  return `ansible-core ${version} is newer than the versions that ts-play is tested with; if the run fails, use ansible-core 2.${NEWEST_TESTED_MINOR}`;
}

function ask(program: string): Computed<Installation> {
  const { stdout, stderr, error } = spawnSync(program, ['--version'], {
    encoding: 'utf8',
    env: ansibleEnvironment(),
    input: '',
    timeout: 120_000,
  });
  const part = (pattern: RegExp) => pattern.exec(stdout ?? '')?.[1];
  const version = part(/^\S+ (?:\[core )?(\d+\.\d+[\w.]*)/m);
  const [major = 0, minor = 0] = version?.split('.').map(Number) ?? [];
  if (major === 2 && minor < OLDEST_MINOR) {
    throw inputError(`ts-play/ansible needs ansible-core 2.${OLDEST_MINOR} or later`, {
      why: `${program} is version ${version}`,
      next: 'install a newer one: pipx install --include-deps ansible',
    });
  }
  const python = part(/^ +python version = .* \((\/.*)\)$/m);
  const folder = part(/^ +ansible python module location = (.+)$/m);
  if (version === undefined || python === undefined || folder === undefined) {
    throw inputError('Ansible does not start', {
      why: error?.message ?? (stderr.trim() || stdout.trim()).split('\n').slice(-5).join('\n'),
      next: `try it: ${program} --version`,
    });
  }
  return {
    value: { version, python, package: folder },
    watched: [program, python, join(folder, 'release.py'), ...SELECTING_FILES.map((name) => resolve(name))],
  };
}
