// Runs compose-rolling.spec.ts with the newest Compose.
process.env.TS_PLAY_COMPOSE_VARIANT = 'newest';
await import('./compose-rolling.spec.ts');
