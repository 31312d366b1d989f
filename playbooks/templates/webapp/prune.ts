import { definePlay, definePlaybook, directory, find, stat } from 'ts-play';

const KEEP = 3;

// This is separate from site.ts, so that undoing a deployment never has to restore a deleted release.
const prune = definePlay({
  name: 'prune',
  hosts: 'web',
  become: true,
  tasks: async ({ query }) => {
    const { linkTarget: active } = await query(stat('/srv/shop/current'));
    const releases = await query(find({ paths: '/srv/shop/releases', fileType: 'directory' }));
    return releases
      .filter(({ path }) => path !== active)
      .sort((a, b) => b.mtime - a.mtime)
      .slice(KEEP)
      .map(({ path }) => directory({ path, state: 'absent', recurse: true }));
  },
});

export default definePlaybook({
  description: `Deletes old releases. The active release and the ${KEEP} newest other releases stay.`,
  plays: [prune],
});
