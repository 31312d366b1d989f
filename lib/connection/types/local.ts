import { localUser } from '../../util/files/home.ts';
import { defineConnection } from '../definition.ts';

/** The machine that ts-play runs on, as the user who runs it. */
export const localConnection = defineConnection({
  names: ['local', 'ansible.builtin.local'],
  prepare: () => ({
    user: localUser(),
    open: async () => (await import('../local.ts')).connectLocal(),
  }),
});
