/**
 * Parses JSON that will be serialised again. A large integer or an overflow keeps its text, as raw
 * JSON. `JSON.parse` alone would round the first, and turn the second into `null`.
 */
export const parseKeepingNumbers = (json: string): unknown =>
  JSON.parse(json, (_name, value, { source = '' }: { source?: string } = {}) => {
    const isTooLarge = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
    return isTooLarge && String(value) !== source ? JSON.rawJSON(source) : value;
  });
