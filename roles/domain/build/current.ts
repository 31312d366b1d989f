/**
 * The versions for new projects: the newest long-term HAProxy and the newest Keepalived with a built-in sum. The defaults of the
 * roles never follow, because existing inventories would get a new program.
 */
export const CURRENT = { haproxy: '3.4.7', keepalived: '2.3.4' } as const;
