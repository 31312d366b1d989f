/**
 * The versions for new projects: the newest patch releases of series that the roles have compiled. The defaults of the
 * roles never follow, because existing inventories would get a new program.
 */
export const CURRENT = { haproxy: '3.2.26', keepalived: '2.3.4' } as const;
