// OpenTelemetry without a dependency: its API keeps the program's tracer, context manager and
// propagator in a global.
import { firstLevel } from '../../proto/shared/text/topics/mqtt-names.ts';
import { failureText } from './receive/failure-text.ts';
import type { ReceivedMessage } from './receive/received-message.ts';

interface TraceContext {
  setValue(key: symbol, value: unknown): TraceContext;
  deleteValue(key: symbol): TraceContext;
}

interface TraceSpan {
  spanContext(): { readonly traceId: string };
  setStatus(status: { code: number; message: string }): unknown;
  setAttribute(name: string, value: string): unknown;
  end(): void;
}

type SpanAttributes = Readonly<Record<string, unknown>>;

export type TraceHeaders = Readonly<Record<string, string>>;

interface OpenTelemetryApi {
  readonly trace?: {
    getTracer(name: string): {
      startSpan(name: string, options: object, parent: TraceContext): TraceSpan;
    };
  };
  readonly context?: { active(): TraceContext; with<T>(context: TraceContext, action: () => T): T };
  readonly propagation?: {
    inject(context: TraceContext, headers: TraceHeaders, setter: object): void;
    extract(context: TraceContext, headers: TraceHeaders, getter: object): TraceContext;
  };
}

const apiKey = Symbol.for('opentelemetry.js.api.1');
const spanKey = Symbol.for('OpenTelemetry Context Key SPAN');
const consumerKind = 4;
const errorStatus = 2;
const sharedAttributes = {
  'messaging.system': 'chasqui',
  'messaging.operation.type': 'process',
  'messaging.operation.name': 'process',
};
const access = { get: Reflect.get, set: Reflect.set, keys: Object.keys };
const registered = () => (globalThis as { [apiKey]?: OpenTelemetryApi })[apiKey];

/**
 * Ignores an error of the program's propagator or span processor, which must not fail a message.
 */
function quietly<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** The headers that carry the active trace, such as `traceparent`. Undefined outside a trace. */
export function traceHeaders(): TraceHeaders | undefined {
  const api = registered();
  if (api?.context === undefined) {
    return undefined;
  }
  const headers = {};
  quietly(() => api.propagation?.inject(api.context!.active(), headers, access));
  return Object.keys(headers).length > 0 ? headers : undefined;
}

export interface JobTrace {
  /** Calls the handler with the job's span active. */
  run(handler: () => unknown): unknown;
  fail(index: number, error: unknown): void;
  end(): void;
}

/**
 * Starts a span for each message, in the trace of its sender. Several messages get one more span,
 * which links to theirs. Returns undefined without OpenTelemetry.
 */
export function traceJob(messages: readonly ReceivedMessage[]): JobTrace | undefined {
  const api = registered();
  return api && quietly(() => startSpans(api, messages));
}

/**
 * The attributes that name the queue of messages, or their subscription and their topic, if they
 * share one.
 */
function destinationOf(messages: readonly ReceivedMessage[]): SpanAttributes {
  const { group, address } = messages[0]!;
  if (address === undefined) {
    return { 'messaging.destination.name': group };
  }
  const [topic, other] = new Set(messages.map((message) => firstLevel(message.address!)));
  const subscription = { 'messaging.destination.subscription.name': group };
  return other === undefined
    ? { ...subscription, 'messaging.destination.name': topic }
    : subscription;
}

function startSpans(
  { trace, context, propagation }: OpenTelemetryApi,
  messages: readonly ReceivedMessage[],
): JobTrace | undefined {
  if (trace === undefined || context === undefined) {
    return undefined;
  }
  // The span that was active when the worker started is no parent of its jobs.
  const root = context.active().deleteValue(spanKey);
  const tracer = trace.getTracer('chasqui');
  const start = (parent: TraceContext, own: SpanAttributes, links: object[] = []) => {
    const attributes = { ...sharedAttributes, ...own };
    const name = `process ${own['messaging.destination.name'] ?? ''}`.trimEnd();
    const span = tracer.startSpan(name, { kind: consumerKind, attributes, links }, parent);
    return { span, active: parent.setValue(spanKey, span) };
  };
  const started = messages.map((message) => {
    const { id, attempt, headers } = message;
    const attributes = {
      ...destinationOf([message]),
      'messaging.message.id': id,
      'messaging.chasqui.attempt': attempt,
    };
    return start(propagation?.extract(root, headers, access) ?? root, attributes);
  });
  if (messages.length > 1) {
    const links = started.map(({ span }) => ({ context: span.spanContext() }));
    const isOneTrace = new Set(links.map((link) => link.context.traceId)).size === 1;
    const count = { ...destinationOf(messages), 'messaging.batch.message_count': links.length };
    started.push(start(isOneTrace ? started[0]!.active : root, count, links));
  }
  return {
    run: (handler) => context.with(started.at(-1)!.active, handler),
    fail(index, error) {
      const { span } = started[index]!;
      span.setStatus({ code: errorStatus, message: failureText(error) });
      span.setAttribute(
        'error.type',
        quietly(() => (error instanceof Error ? error.name : undefined)) ?? '_OTHER',
      );
    },
    end() {
      for (const { span } of started) {
        quietly(() => span.end());
      }
    },
  };
}
