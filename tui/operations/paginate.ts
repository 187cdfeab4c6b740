import { limits } from '../../proto/limits.ts';

export interface PageRequest {
  readonly limit: number;
  readonly cursor?: string;
}

/** One page of a listing, with its items in `Field`. */
export type PageOf<Field extends string> = Record<Field, readonly unknown[]> & {
  readonly cursor?: string | undefined;
};

/** Yields up to `count` items of a paginated listing. Returns whether there are more. */
export async function* paginate<Field extends string, Page extends PageOf<Field>>(
  count: number,
  field: Field,
  ask: (request: PageRequest) => Promise<Page>,
  limitMax: number = limits.pageLimitMax,
): AsyncGenerator<Page[Field][number], boolean, undefined> {
  let left = count;
  let cursor: string | undefined;
  do {
    const page = await ask({
      limit: Math.min(left, limitMax),
      ...(cursor === undefined ? {} : { cursor }),
    });
    yield* page[field] as readonly Page[Field][number][];
    left -= page[field].length;
    cursor = page.cursor;
  } while (cursor !== undefined && left > 0);
  return cursor !== undefined;
}
