import type { Operation } from '../operations.ts';
import { fromJson, toJson } from '../python/json.ts';
import { fromYaml, toYaml } from '../python/yaml.ts';
import { isTrue, itemsOf, numberOf, text } from '../values.ts';

/** Filters that write and read JSON and YAML, by name. */
export const formatFilters: Readonly<Record<string, Operation>> = {
  to_json: [
    'indent sort_keys ensure_ascii separators',
    (value, indent, isSorted = false, isAscii = true, separators = []) =>
      toJson(value, {
        separators: itemsOf(separators).map(text),
        indent: indent === undefined || indent === null ? undefined : numberOf(indent),
        isSorted: isTrue(isSorted),
        isAscii: isTrue(isAscii),
      }),
  ],
  to_nice_json: [
    'indent sort_keys ensure_ascii',
    (value, indent = 4, isSorted = true, isAscii = true) =>
      toJson(value, { indent: numberOf(indent), isSorted: isTrue(isSorted), isAscii: isTrue(isAscii) }),
  ],
  tojson: [
    'indent',
    (value, indent = null) =>
      toJson(value, { indent: indent === null ? undefined : numberOf(indent), isSorted: true }).replace(
        /[<>&']/g,
        (char) => `\\u00${char.charCodeAt(0).toString(16)}`,
      ),
  ],
  from_json: ['', fromJson],
  to_yaml: [
    'indent width sort_keys default_flow_style explicit_start',
    (value, indent = 2, width = 80, isSorted = true, brackets = null, hasStart = false) =>
      toYaml(value, {
        indent: numberOf(indent),
        width: numberOf(width),
        isSorted: isTrue(isSorted),
        hasStart: isTrue(hasStart),
        hasBrackets: brackets === null ? undefined : isTrue(brackets),
      }),
  ],
  to_nice_yaml: [
    'indent width sort_keys explicit_start',
    (value, indent = 4, width = 80, isSorted = true, hasStart = false) =>
      toYaml(value, {
        indent: numberOf(indent),
        width: numberOf(width),
        isSorted: isTrue(isSorted),
        hasStart: isTrue(hasStart),
        hasBrackets: false,
      }),
  ],
  from_yaml: ['', fromYaml],
};
