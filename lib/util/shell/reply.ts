/** The result of one script on a host. Text is UTF-8; the final newline of each stream is removed. */
export interface Reply {
  /** Exit code; 0 is success. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}
