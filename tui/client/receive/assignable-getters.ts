// Programs keep their own values on the SDK's objects, as in `job.signal = signal`. A getter that a
// later release adds under that name would make the assignment throw. So such a getter also gets a
// setter, and the SDK itself does not read the property once the program has the object.

/** Describes a property that has the value of `get`, until a program assigns its own value. */
export function assignable<Owner extends object>(
  name: string,
  get: (this: Owner) => unknown,
): PropertyDescriptor {
  return {
    configurable: true,
    get,
    set(value: unknown) {
      Object.defineProperty(this, name, {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      });
    },
  };
}

/** Makes getters of a class assignable. */
export function makeAssignable<Owner extends object>(
  prototype: Owner,
  names: readonly (keyof Owner & string)[],
): void {
  for (const name of names) {
    const { get } = Object.getOwnPropertyDescriptor(prototype, name)!;
    Object.defineProperty(prototype, name, assignable(name, get!));
  }
}
