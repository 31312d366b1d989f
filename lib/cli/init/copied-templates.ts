import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../util/package.ts';
import { selfSignedCertificate } from './certificate.ts';
import { configFile, FIRST_COMMANDS, type Project } from './files.ts';
import { withVault } from './vault.ts';

/** The projects in playbooks/templates, by name. */
export const COPIED_TEMPLATES: Readonly<Record<string, () => Project>> = {
  server: () => copyOf('server'),
  webapp: webappProject,
  patch: () => copyOf('patch'),
};

function copyOf(name: string): Project {
  const directory = join(packageRoot, 'playbooks', 'templates', name);
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(directory, path)).isFile())
    .sort();
  const copies = paths.map((path) => [path, readFileSync(join(directory, path), 'utf8')]);
  return {
    files: { ...configFile(), ...Object.fromEntries(copies) },
    next: [
      '  # Write your hosts into inventory.yml, and review the settings in group_vars.',
      ...FIRST_COMMANDS,
    ],
  };
}

/** Each project gets its own database password and TLS key. */
function webappProject(): Project {
  const { files, next } = copyOf('webapp');
  const { certificate, key } = selfSignedCertificate('shop.example.org');
  const project = {
    files: { ...files, 'tls/shop.crt': certificate },
    ignored: ['builds/', 'app/dist/'],
    next: [
      ...next,
      '',
      'The certificate in tls/ is self-signed. After you replace it, run: npx ts-play vault encrypt tls/shop.key',
    ],
  };
  return withVault(project, { db_password: randomBytes(24).toString('hex') }, { 'tls/shop.key': key });
}
