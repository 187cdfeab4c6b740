/** Describes why a message became a dead letter. A consumer's own reason is shown unchanged. */
export function reasonText(reason: string | undefined): string {
  return reason === 'attempts_exhausted' ? 'no tries left' : (reason ?? '');
}
