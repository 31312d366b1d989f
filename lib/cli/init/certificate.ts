import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inputError, messageOf } from '../../util/errors.ts';

/** A new private key and a certificate that is valid for a year, both in PEM format. */
export function selfSignedCertificate(domain: string): { certificate: string; key: string } {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ts-play-tls-'));
  const request = 'req -x509 -newkey rsa:2048 -nodes -days 365 -keyout key.pem'.split(' ');
  const names = ['-subj', `/CN=${domain}`, '-addext', `subjectAltName=DNS:${domain}`];
  try {
    const certificate = execFileSync('openssl', [...request, ...names], {
      cwd: folder.path,
      encoding: 'utf8',
      stdio: 'pipe',
    });
    return { certificate, key: readFileSync(join(folder.path, 'key.pem'), 'utf8') };
  } catch (thrown) {
    throw inputError("could not create the project's TLS certificate", {
      why: messageOf(thrown),
      next: 'install openssl on this machine, and repeat the command',
    });
  }
}
