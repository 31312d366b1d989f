import type { Resource } from '../../lib/index.ts';

/** The resource of a task that writes a whole file or directory. @param content identifies what it writes, and is no secret */
export function written(type: 'file' | 'directory', path: string, content: string): Resource<'file'> {
  return { kind: 'file', id: path, state: { exists: true, type, content }, claim: content };
}
