import {
  defineTask,
  type RoleHost,
  type StepContext,
  sh,
  type UnitState,
  unitFact,
} from '../../../lib/index.ts';

interface OwnUnit {
  /** The service, without `.service`. */
  readonly name: string;
  /** Its unit file. */
  readonly path: string;
}

/**
 * Makes systemd load a service's unit from this path. Without a reload systemd keeps the unit that it has loaded, even
 * when another file of the same name now takes precedence. It doesn't report that as a change.
 */
export const ownUnitLoaded = defineTask<OwnUnit, UnitState>({
  name: 'own-unit',
  title: ({ name, path }) => `${name}.service is ${path}`,
  fact: ({ name }) => unitFact(name),
  diff: ({ load, path: from }, { path }) =>
    load !== 'loaded' || from === path ? [] : [{ what: 'unit file', from, to: path }],
  apply: () => sh`systemctl daemon-reload </dev/null`,
});

/**
 * Returns a function that is true for hosts whose unit must be written before the package is installed. There the
 * package would start the service with its own unit. On other hosts the package comes first, so that the unit never
 * names a program that is missing.
 */
export async function unitFirst<V>(
  context: StepContext<V>,
  path: string,
  isPackage: (vars: V) => boolean,
): Promise<(host: Pick<RoleHost<V>, 'name'>) => boolean> {
  const hosts = context.hosts.filter(({ vars }) => isPackage(vars));
  const exists = await context.query(hosts, {
    name: `existence of ${path}`,
    script: sh`if [ -e ${path} ]; then echo yes; else echo no; fi`,
    parse: ({ stdout }) => stdout === 'yes',
  });
  return ({ name }) => exists.get(name) === false;
}
