/**
 * Returns a view of `target` with some members replaced. The other members work on `target`,
 * private fields included.
 */
export function override<T extends object>(
  target: T,
  members: { readonly [K in keyof T]?: unknown },
): T {
  return new Proxy(target, {
    get(_, key) {
      if (Object.hasOwn(members, key)) {
        return Reflect.get(members, key);
      }
      const value = Reflect.get(target, key);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
