import { definePlay, file } from '../lib/index.ts';

const web = { name: 'web', hosts: 'web' };
const port = { type: 'integer', description: 'The port.' } as const;

definePlay({ ...web, tasks: [file({ path: '/a', content: 'x' })] });
definePlay({ ...web, tasks: () => [file({ path: '/a', content: 'x' })] });
definePlay({ ...web, tasks: (host) => [file({ path: '/a', content: host.name })] });
definePlay({ ...web, tasks: ({ vars }) => [file({ path: '/a', content: String(vars['port']) })] });
definePlay({ ...web, env: ({ vars }) => ({ https_proxy: vars['proxy'] }) });
// @ts-expect-error a variable without a schema may be a number or missing
definePlay({ ...web, tasks: ({ vars }) => [file({ path: '/a', content: vars['port'] })] });

definePlay({
  ...web,
  vars: { type: 'object', additionalProperties: false, required: ['port'], properties: { port } },
  tasks: ({ vars }) => {
    const known: number = vars.port;
    // @ts-expect-error not in the schema
    void vars.prot;
    return [file({ path: '/a', content: String(known) })];
  },
});
