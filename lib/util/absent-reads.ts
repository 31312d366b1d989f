// Reports reads of keys that a map lacks. The hook is in the map's prototype, because a getter would make `key in map` true, and
// `structuredClone` rejects a map that is a proxy.
import { sharedValue } from './shared.ts';

type Listener = (key: string, isOfHost?: boolean) => void;

const watched = sharedValue('absent-reads.1', () => {
  const byMap = new WeakMap<object, Listener>();
  // Libraries recognize a plain object by the constructor of its prototype.
  const base = Object.defineProperty({}, 'constructor', { value: Object, writable: true });
  const get = (target: object, key: string | symbol, map: object): unknown => {
    if (typeof key === 'string') byMap.get(map)?.(key);
    return Reflect.get(target, key, map);
  };
  return { listeners: byMap, prototype: new Proxy(base, { get }) };
});

/** Calls the listener whenever code reads a key that the map does not have. */
export function watchAbsentReads(map: object, listener: Listener): void {
  watched.listeners.set(Object.setPrototypeOf(map, watched.prototype), listener);
}

/** For code that tests whether the map has a key, instead of reading it. @param isOfHost it was read through `hostvars` */
export function reportAbsentRead(map: object, key: string, isOfHost = false): void {
  watched.listeners.get(map)?.(key, isOfHost);
}

/** Gives the copy of a map the listener of the original, if it has one. */
export function watchLike<T>(original: object, copy: T): T {
  const listener = watched.listeners.get(original);
  if (listener) watchAbsentReads(Object(copy), listener);
  return copy;
}

/** Whether the object is not an instance of a class. */
export function hasPlainPrototype(value: object): boolean {
  const own: unknown = Object.getPrototypeOf(value);
  return own === Object.prototype || own === watched.prototype;
}
