/** The meaning of each exit code. */
export const exitCodes: Readonly<Record<number, string>> = {
  0: 'ok',
  1: 'failure',
  2: 'usage',
  3: 'partly done',
  4: 'not found',
  5: 'not allowed',
  6: 'conflict or stale lease',
  7: 'no node reachable',
  8: 'nothing in time',
  9: 'refused for now (retry)',
  130: 'interrupted',
};
