// The private index of the shipped roles: the public API, and helpers that need not be public.
// A user's copy of the roles includes this file. So a helper must have no state, and `files` in package.json must list its source.
export * from './index.ts';
export { formatSize } from './util/text/size.ts';
