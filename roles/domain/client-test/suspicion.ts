import { defineHandoff } from '../../../lib/index.ts';

/** A role has found that clients may fail. Then the role rabbit-clients tries them although nothing has changed. */
export const suspicion = defineHandoff<boolean>({
  name: 'whether clients may fail',
  from: 'the role keepalived-build',
  scope: 'run',
});
