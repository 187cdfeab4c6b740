/** W3C Trace Context, version 0. */
const parentForm = /^00-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}$/;
/**
 * The form of `tracestate` and `baggage`. They are limited, because each message of a request gets
 * a copy.
 */
const companionForm = /^[ -~]{1,1024}$/;

export type TraceName = 'traceparent' | 'tracestate' | 'baggage';

/**
 * The valid headers of a trace, `traceparent` first. Without a valid `traceparent` there are none.
 */
export function traceHeadersOf(
  read: (name: TraceName) => string | undefined,
): { name: TraceName; value: string }[] {
  const parent = read('traceparent') ?? '';
  if (!parentForm.test(parent)) {
    return [];
  }
  const companions = (['tracestate', 'baggage'] as const).map((name) => ({
    name,
    value: read(name) ?? '',
  }));
  return [
    { name: 'traceparent', value: parent },
    ...companions.filter(({ value }) => companionForm.test(value)),
  ];
}
