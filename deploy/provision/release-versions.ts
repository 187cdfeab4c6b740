/** The oldest release that this script manages. It supports `minFeatureLevel`. */
export const oldestRelease = '0.9.0';

const compare = (one: string, other: string) => one.localeCompare(other, 'en', { numeric: true });

/** Compares two versions. A pre-release such as 1.0.0-rc.1 is older than its release. */
export function isOlder(version: string, than: string): boolean {
  const [number = '', preRelease] = version.split('-');
  const [otherNumber = '', otherPreRelease] = than.split('-');

  if (number !== otherNumber) {
    return compare(number, otherNumber) < 0;
  }
  return preRelease !== undefined && (otherPreRelease === undefined || compare(version, than) < 0);
}

export const isTooOld = (version: string): boolean => isOlder(version, oldestRelease);
