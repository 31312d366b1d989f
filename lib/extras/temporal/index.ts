// What the core uses of the Temporal integration. Each part is loaded on first use.

export const loadWorkerCommand = async () => (await import('./commands/worker.ts')).workerCommand;
export const loadAttachCommand = async () => (await import('./commands/attach.ts')).attachCommand;
export const loadTemporalRun = async () => (await import('./commands/run.ts')).onTemporal;
export const loadTemporalRollback = async () => (await import('./client/rollback.ts')).throughWorkers;
