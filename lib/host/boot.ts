import { sh } from '../util/sh.ts';

/**
 * Defines the shell function `boot`: it sets `$boot` to a word that is different after each start of the host. The kernel has
 * an id for each of its starts. A container shares the kernel, so the start time of its first process is added.
 */
export const defineBoot = sh`boot() {
  boot= first=
  { read -r boot </proc/sys/kernel/random/boot_id; read -r first </proc/1/stat; } 2>/dev/null
  set -- \${first##*) }
  boot=$boot-\${20-}
}`;
