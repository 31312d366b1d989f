// @ts-check
const root = new URL('../..', import.meta.url).href;

/** Redirects the import of a spec to its compiled file. @type {import('node:module').ResolveHook} */
export const resolve = (url, context, next) =>
  next(
    url.startsWith(`${root}spec/`) && url.endsWith('.spec.ts')
      ? `${root}dist/${url.slice(root.length, -3)}.js`
      : url,
    context,
  );
