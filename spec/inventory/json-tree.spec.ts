import assert from 'node:assert/strict';
import type { Value } from '../../lib/inventory/inventory.ts';
import { placedParts } from '../../lib/inventory/vars/part-places.ts';
import { jsonTree } from '../../lib/inventory/yaml/json-tree.ts';
import { readYaml } from '../../lib/inventory/yaml/yaml-file.ts';

function partsOf(value: Value | undefined): unknown {
  if (typeof value !== 'object' || value === null) return value;
  return [placedParts.get(value), Object.values(value).map(partsOf)];
}

function read(text: string): unknown {
  const { data, place, mistakes } = readYaml(text, 'vars.json');
  return [data, partsOf(data), place, mistakes.map(({ what, where }) => [what, where])];
}

describe('a variables file in JSON', () => {
  for (const text of [
    '{}',
    '{"a":[[],{},[1,{"b":null}],true],"c":{"d":false},"":""}',
    '{\r\n  "a" : [ 1 ,\n\t2 ],\n  "b": "{{ a }}"\n}\n',
    '{"a":2.0,"b":1.10,"c":1e3,"d":-0,"e":-1.5E-2,"f":12345678901234567890,"g":1e999}',
    '{"a":"yes","b":"1_000","<<":{"c":1},"__proto__":{"d":1},"80":1,"a":2}',
    String.raw`{"a\"]":"\\","b":"\u00e4\ud83d\ude00\/\n # , : } ä","c":"*d"}`,
  ])
    it(`has the same values, locations and errors as in YAML: ${JSON.stringify(text)}`, () => {
      const yaml = `${text} # This is not JSON.`;
      assert.deepEqual([jsonTree(text) !== undefined, jsonTree(yaml)], [true, undefined]);
      assert.deepEqual(read(text), read(yaml));
    });
});
