/**
 * The header that holds the name of a job. A worker chooses its handler by it, and lists of
 * messages show it.
 */
export const jobNameHeader = 'chasqui-name';

export const jobNameOf = (message: {
  readonly headers?: Readonly<Record<string, string>>;
}): string | undefined => message.headers?.[jobNameHeader];
