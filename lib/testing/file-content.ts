import { readFileSync } from 'node:fs';
import { hasTrait } from '../model/type-traits.ts';
import { isTemplatedTask } from '../model/vars/templated-task.ts';
import type { FileWant } from '../tasks/files/file.ts';
import { sourceFile } from '../tasks/files/support/source-file.ts';
import { reveal } from '../util/secrets/secret.ts';
import type { LaidOut } from './lay-out.ts';

/**
 * Returns the text that a `file` or `template` task writes to a path, with secrets revealed:
 * `fileContent(await layOut(web(), { inventory }), 'web1', '/etc/web.conf')`.
 * @throws Error if the host has no such task, or if its content is not known
 */
export function fileContent({ tasks }: LaidOut, host: string, path: string): string {
  const files = (tasks[host] ?? []).flatMap((task) => {
    if (!hasTrait(task, 'writesFile') && !hasTrait(task, 'isTemplate')) return [];
    const [want] = (task.given?.() ?? []) as readonly FileWant[];
    return want && want.state !== 'absent' ? { task, want } : [];
  });
  const found = files.findLast(({ want }) => want.path === path);
  if (found === undefined) {
    const paths = files.map(({ want }) => want.path).join(', ') || 'none';
    throw new Error(`no file or template task of ${host} writes ${path}; its files are: ${paths}`);
  }
  const { task, want } = found;
  if (task.sources?.error) throw task.sources.error;
  if (isTemplatedTask(task))
    throw new Error(`the template of ${path} needs facts: set them as variables in the inventory`);
  if (want.source === undefined) return reveal(want.content);
  const { decrypted, path: local } = sourceFile(want.source, want.decrypt ?? true);
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(decrypted?.bytes ?? readFileSync(local));
}
