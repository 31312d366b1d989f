import type { Operation } from '../operations.ts';
import { fromJson, toJson } from '../python/json.ts';
import { fromYaml, toYaml } from '../python/yaml.ts';
import { isTrue, numberOf } from '../values.ts';

/** Filters that write and read JSON and YAML, by name. */
export const formatFilters: Readonly<Record<string, Operation>> = {
  to_json: [
    'indent sort_keys ensure_ascii',
    (value, indent, isSorted = false, isAscii = true) =>
      toJson(value, {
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
  from_json: ['', fromJson],
  to_yaml: [
    'indent width sort_keys default_flow_style',
    (value, indent = 2, width = 80, isSorted = true, brackets = null) =>
      toYaml(value, {
        indent: numberOf(indent),
        width: numberOf(width),
        isSorted: isTrue(isSorted),
        hasBrackets: brackets === null ? undefined : isTrue(brackets),
      }),
  ],
  to_nice_yaml: [
    'indent width sort_keys',
    (value, indent = 4, width = 80, isSorted = true) =>
      toYaml(value, {
        indent: numberOf(indent),
        width: numberOf(width),
        isSorted: isTrue(isSorted),
        hasBrackets: false,
      }),
  ],
  from_yaml: ['', fromYaml],
};
