// What the core uses of the lab. Each part is loaded on first use.

export const loadLabCommand = async () => (await import('./commands/lab.ts')).labCommand;
export const loadDemoCommand = async () => (await import('./commands/demo.ts')).demoCommand;
