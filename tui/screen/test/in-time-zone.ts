/** Sets the time zone of this process until the end of the block. */
export function inTimeZone(zone: string): Disposable {
  const { TZ } = process.env;
  process.env.TZ = zone;
  return {
    [Symbol.dispose]: () => {
      if (TZ === undefined) {
        delete process.env.TZ;
      } else {
        process.env.TZ = TZ;
      }
    },
  };
}
