// Which of the validator's errors to show, in words.
import type { ErrorObject } from 'ajv';
import { didYouMean } from '../../util/text/nearest.ts';

/** One rule that a value breaks. */
export interface Broken {
  readonly error: ErrorObject;
  /** For example `must be integer`. */
  readonly rule: string;
  /** The keys that lead to the wrong part. */
  readonly keys: readonly string[];
  readonly next?: string | undefined;
  /** The keys of the value's other wrong parts. */
  readonly others?: readonly (readonly string[])[];
}

const UNION = /^(?:anyOf|oneOf)$/;

/** The error that says most. A misspelt key also makes a required one miss, and a union fails with each of its members. */
export function brokenRule(first: ErrorObject, errors: readonly ErrorObject[]): Broken {
  const union = errors.findLast(
    ({ keyword, schemaPath }) => UNION.test(keyword) && first.schemaPath.startsWith(`${schemaPath}/`),
  );
  if (union !== undefined) return brokenUnion(union, errors);
  const error =
    errors.find(
      (each) => each.keyword === 'additionalProperties' && each.instancePath === first.instancePath,
    ) ?? first;
  const { keyword, params, parentSchema, message } = error;
  const keys = keysOf(error);
  if (keyword === 'additionalProperties') {
    const key = String(params['additionalProperty']);
    const known = Object.keys(parentSchema?.['properties'] ?? {});
    const missing = errors.find(
      (each) => each.keyword === 'required' && each.instancePath === error.instancePath,
    );
    const action = missing
      ? `rename it to "${missing.params['missingProperty']}", which is missing, or remove it`
      : 'remove it';
    const next = didYouMean(key, known) ?? `${action}; the keys are: ${known.join(', ') || 'none'}`;
    return { error, keys: [...keys, key], rule: 'is an unknown key', next };
  }
  if (keyword === 'required')
    return { error, keys, rule: `${message}`, next: `add ${params['missingProperty']}` };
  const rule = keyword === 'type' || keyword === 'const' ? `must be ${wanted(error)}` : `${message}`;
  return { error, keys, rule: keyword === 'enum' ? `${rule}: ${params['allowedValues'].join(', ')}` : rule };
}

/** Adds the other wrong parts. Errors inside a union are left out, because they may belong to a member that was not meant. */
export function withOtherParts(broken: Broken, errors: readonly ErrorObject[]): Broken {
  const others = errors.filter(
    ({ instancePath, schemaPath }) =>
      !`${broken.error.instancePath}/`.startsWith(`${instancePath}/`) &&
      !/\/(?:anyOf|oneOf)\//.test(schemaPath),
  );
  return {
    ...broken,
    others: [...new Map(others.map((each) => [each.instancePath, keysOf(each)])).values()],
  };
}

/** The errors of the member that comes closest, or else what the members are. */
function brokenUnion(union: ErrorObject, errors: readonly ErrorObject[]): Broken {
  const { schemaPath, instancePath } = union;
  const isWithin = (error: ErrorObject) => `${error.instancePath}/`.startsWith(`${instancePath}/`);
  const members = [union.schema]
    .flat()
    .map((_, index) =>
      errors.filter((each) => isWithin(each) && each.schemaPath.startsWith(`${schemaPath}/${index}/`)),
    );
  const isOtherKind = (error: ErrorObject) =>
    error.instancePath === instancePath && /^(?:type|const|enum)$/.test(error.keyword);
  const [closest = []] = members
    .filter((own) => own.length > 0 && !own.some(isOtherKind))
    .sort((a, b) => a.length - b.length);
  if (closest[0] !== undefined) return brokenRule(closest[0], closest);
  const kinds = new Set(members.flatMap((own) => own.filter(isOtherKind).slice(-1).map(wanted)));
  return { error: union, keys: keysOf(union), rule: `must be ${[...kinds].join(' or ')}` };
}

function wanted({ keyword, params }: ErrorObject): string {
  if (keyword === 'type') return [params['type']].flat().join(' or ');
  const values: readonly unknown[] = params['allowedValues'] ?? [params['allowedValue']];
  return values.map((each) => JSON.stringify(each)).join(' or ');
}

function keysOf({ instancePath }: ErrorObject): readonly string[] {
  return instancePath
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
}
