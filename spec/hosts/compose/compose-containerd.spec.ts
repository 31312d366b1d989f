// Runs compose.spec.ts with Debian's Compose and the containerd image store.
process.env.TS_PLAY_COMPOSE_VARIANT = 'containerd';
await import('./compose.spec.ts');
