/** These names and all that they depend on, dependencies first. */
export function withDependencies(
  names: readonly string[],
  dependenciesOf: (name: string) => readonly string[],
): readonly string[] {
  const seen = new Set<string>();
  const visit = (name: string): readonly string[] => {
    if (seen.has(name)) return [];
    seen.add(name);
    return [...dependenciesOf(name).flatMap(visit), name];
  };
  return names.flatMap(visit);
}
