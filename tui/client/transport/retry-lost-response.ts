/**
 * Makes a call a second time if its response was lost. The caller must accept that the first try
 * has had its effect, for example by ignoring `queue_exists`. This file has no imports, so that a
 * command can load it without the SDK.
 */
export const retryIfResponseLost = <T>(call: () => Promise<T>): Promise<T> =>
  call().catch((error) => (error?.code === 'outcome_unknown' ? call() : Promise.reject(error)));
