/**
 * A context with other values for some members. Unlike a copy, it reads the remaining members only when they are used: a run reuses the
 * tasks of a step only if everything that the step has read is the same.
 */
export function withMembers<C extends object>(context: C, members: NoInfer<Partial<C>>): C {
  return new Proxy(context, {
    get: (target, key) => Reflect.get(Object.hasOwn(members, key) ? members : target, key),
  });
}
