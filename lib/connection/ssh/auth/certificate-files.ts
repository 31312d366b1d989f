import { readFile } from 'node:fs/promises';
import { type Certificate, parseCertificate, timeProblem } from './certificate.ts';

/** A user certificate, or why it can't be used. */
export type CertificateFile = { readonly file: string } & (
  | { readonly blob: Buffer; readonly certificate: Certificate; readonly problem?: undefined }
  | { readonly problem: string; readonly certificate?: Certificate }
);

/** Reads the named certificates, and those that ssh-keygen writes next to keys: `KEY-cert.pub`. */
export async function readCertificates(
  named: readonly string[],
  keyFiles: readonly string[],
): Promise<readonly CertificateFile[]> {
  const usual = keyFiles.map((file) => `${file}-cert.pub`).filter((file) => !named.includes(file));
  const found = await Promise.all([
    ...named.map((file) => read(file, true)),
    ...usual.map((file) => read(file, false)),
  ]);
  return found.flat();
}

async function read(file: string, isNamed: boolean): Promise<readonly CertificateFile[]> {
  let text: string;
  try {
    text = await readFile(file, 'latin1');
  } catch (error) {
    return isNamed ? [{ file, problem: `can't be read: ${(error as Error).message}` }] : [];
  }
  const [type = '', base64 = ''] = text.trim().split(/\s+/);
  const blob = Buffer.from(base64, 'base64');
  try {
    const certificate = parseCertificate(blob);
    if (!certificate) return [{ file, problem: `is not a certificate, but a key of type ${type}` }];
    const problem = certificate.isForHosts ? 'it is for hosts, not for users' : timeProblem(certificate);
    return problem
      ? [{ file, problem: `can't be used: ${problem}`, certificate }]
      : [{ file, blob, certificate }];
  } catch (error) {
    return [{ file, problem: `can't be used: ${(error as Error).message}` }];
  }
}
