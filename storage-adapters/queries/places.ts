/** The fixed length of an `in (…)` list. Each different length would be another statement to prepare. */
export const placesMax = 64;

/** The placeholders of an `in (…)` list. */
export const places = Array.from({ length: placesMax }, () => '?').join(', ');

/** Pads the numbers to the length of an `in (…)` list by repeating the last one. */
export function inPlaces(numbers: readonly number[]): number[] {
  return Array.from({ length: placesMax }, (_, i) => numbers[Math.min(i, numbers.length - 1)]!);
}

/** Splits the numbers into padded `in (…)` lists. */
export function* eachInPlaces(numbers: readonly number[]): Generator<number[]> {
  for (let at = 0; at < numbers.length; at += placesMax) yield inPlaces(numbers.slice(at, at + placesMax));
}
