import type { ShippedModules } from '../../lib/load/loader.ts';

/** The shipped modules that a playbook can import. They are loaded with the first playbook. */
export const lazyModules: ShippedModules = {
  async modules() {
    const { shippedModules } = await import('./shipped.ts');
    const { optionalModules } = await import('./optional.ts');
    // Their entries may be getters.
    const [shipped, optional] = [shippedModules, optionalModules].map(Object.getOwnPropertyDescriptors);
    return Object.defineProperties({}, { ...shipped, ...optional });
  },
};
