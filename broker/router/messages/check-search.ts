import { postponedStateFeatureLevel } from '../../../proto/log/feature-level.ts';
import { parseSearch, searchFeatureLevel } from '../../core/search/parse-search.ts';
import type { CatalogService } from '../catalog-service.ts';

/**
 * Checks a search before any partition is asked, so that a mistake is reported even if there are no
 * messages. Rejects with `invalid_search`, or with `upgrade_needed` if a leader may not know one of
 * its terms.
 */
export async function checkSearch(
  { runtime }: CatalogService,
  search: string | undefined,
): Promise<void> {
  if (search === undefined) {
    return;
  }
  parseSearch(search, 0);
  await runtime.featureLevel.ensure(searchFeatureLevel(search));
}

/** Throws `upgrade_needed` for the state `postponed` while a leader may not know it. */
export async function checkState({ runtime }: CatalogService, state: string): Promise<void> {
  if (state === 'postponed') {
    await runtime.featureLevel.ensure(postponedStateFeatureLevel);
  }
}
