/** One value for all copies of the library in this process. The name must end with the version of the value's format. */
export function sharedValue<T>(name: string, make: () => T): T {
  const key = Symbol.for(`ts-play.${name}`);
  if (!Reflect.has(globalThis, key)) Reflect.defineProperty(globalThis, key, { value: make() });
  return Reflect.get(globalThis, key);
}
