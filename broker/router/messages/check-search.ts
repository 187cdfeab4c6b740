import { parseSearch } from '../../core/search/parse-search.ts';

/**
 * Checks a search before any partition is asked, so that a mistake is reported even if there are no
 * messages. Throws `invalid_search`.
 */
export function checkSearch(search: string | undefined): void {
  if (search !== undefined) {
    parseSearch(search, 0);
  }
}
