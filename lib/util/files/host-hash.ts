import { sh } from '../sh.ts';

/** A command that prints the SHA-256 of a large stdin, and a space. Unlike many builds of coreutils, OpenSSL uses the CPU's instructions for it. */
export const HASH_STDIN = sh`if openssl dgst -sha256 -r </dev/null >/dev/null 2>&1; then openssl dgst -sha256 -r; else sha256sum; fi`;
