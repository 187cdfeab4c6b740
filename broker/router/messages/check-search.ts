import { parseSearch, searchFeatureLevel } from '../../core/search/parse-search.ts';
import type { Directory } from '../directory.ts';

/**
 * Checks a search before any partition is asked, so that a mistake is reported even if there are no
 * messages. Rejects with `invalid_search`, or with `upgrade_needed` if a leader may not know one of
 * its terms.
 */
export async function checkSearch(
  { runtime }: Directory,
  search: string | undefined,
): Promise<void> {
  if (search === undefined) {
    return;
  }
  parseSearch(search, 0);
  await runtime.featureLevel.ensure(searchFeatureLevel(search));
}
