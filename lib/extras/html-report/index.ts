// What the core uses of the HTML report, which is loaded on first use.

export const loadHtmlPage = async () => (await import('./api.ts')).htmlPage;
