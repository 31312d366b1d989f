// Runs compose.spec.ts with the newest Compose and the containerd image store.
process.env.TS_PLAY_COMPOSE_VARIANT = 'newest-containerd';
await import('./compose.spec.ts');
