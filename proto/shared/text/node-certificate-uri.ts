/** The subject alternative name that identifies a node in its certificate. */
export function nodeUri(node: string): string {
  return `chasqui://node/${encodeURIComponent(node)}`;
}
