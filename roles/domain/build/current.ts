/** The default versions of a build. spec/hosts/platform/proxy-sources.spec.ts builds and runs them, from Debian's source packages. */
export const CURRENT = { haproxy: '3.0.11', keepalived: '2.3.4' } as const;
