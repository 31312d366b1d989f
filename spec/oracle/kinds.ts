import { escapes, extraVars } from './kinds/extra-vars.ts';
import { filters } from './kinds/filters.ts';
import { formats } from './kinds/formats.ts';
import { iniGroups, iniValues } from './kinds/ini.ts';
import type { Kind } from './kinds/kind.ts';
import { addresses, limits, patterns, regexes } from './kinds/patterns.ts';
import { ports } from './kinds/ports.ts';
import { folder, hostList, severalSources } from './kinds/sources.ts';
import { templates } from './kinds/templates.ts';
import { inventoryVars, mergedMaps, playbookVars } from './kinds/vars-folders.ts';
import { json, sameNames, yamlGroups, yamlValues } from './kinds/yaml.ts';

/** All kinds of cases; each says whether it is active. */
export const kinds: readonly Kind[] = [
  yamlGroups,
  yamlValues,
  json,
  sameNames,
  hostList,
  patterns,
  limits,
  regexes,
  addresses,
  extraVars,
  escapes,
  ports,
  iniGroups,
  iniValues,
  inventoryVars,
  playbookVars,
  mergedMaps,
  severalSources,
  folder,
  templates,
  formats,
  filters,
];
