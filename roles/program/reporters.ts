/** `ts-play/reporters`: the views of the command line, and the HTML and JUnit reports. */
export { htmlPage as htmlReport } from '../../lib/extras/html-report/api.ts';
export * from '../../lib/report/index.ts';
