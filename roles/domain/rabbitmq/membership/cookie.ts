import { defineFact, Secret, sh } from '../../../../lib/index.ts';
import { cookieFile, findBroker } from '../node/process.ts';

/** The cookie of a host. It is sent only to the other hosts, over stdin. */
export const readCookie = defineFact({
  name: 'value of the Erlang cookie',
  script: sh`${findBroker}
if [ -f ${cookieFile} ]; then cat ${cookieFile}; fi`,
  parse: ({ stdout }) => (stdout.trim() === '' ? undefined : new Secret(stdout.trim())),
});
