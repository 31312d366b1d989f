// @ts-check
import { HOST_SPECS } from '../host-specs.mjs';
import { specName } from './files.mjs';

const PROPERTIES = ['playbooks', 'isLong'];

/** The rows of the specs on real hosts, in the order in which they start. */
export const HOST_ROWS = Object.entries(HOST_SPECS).map(([key, row]) => ({ key, ...row }));

/** Describes invalid and missing rows. @param {readonly string[]} files all specs on real hosts */
export function tableMistakes(files) {
  return [
    ...HOST_ROWS.filter(({ key }) => !files.includes(key)).map(
      ({ key }) => `the row "${key}" matches no spec`,
    ),
    ...HOST_ROWS.flatMap(({ key, ...row }) =>
      Object.keys(row)
        .filter((name) => !PROPERTIES.includes(name))
        .map((name) => `the row "${key}" has the unknown property "${name}"`),
    ),
    ...HOST_ROWS.filter(
      ({ key }, index) => HOST_ROWS.findIndex((row) => specName(row.key) === specName(key)) < index,
    ).map(({ key }) => `the row "${key}" has the file name of another spec, and would share its record`),
    ...files.filter((file) => !(file in HOST_SPECS)).map((file) => `${file} has no row`),
  ].map((text) => `${text}: correct spec/host-specs.mjs`);
}
