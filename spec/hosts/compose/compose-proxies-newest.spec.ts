// Runs compose-proxies.spec.ts with the newest Compose.
process.env.TS_PLAY_COMPOSE_VARIANT = 'newest';
await import('./compose-proxies.spec.ts');
