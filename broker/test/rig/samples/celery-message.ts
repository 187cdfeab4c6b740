import { randomUUID } from 'node:crypto';

const base64Of = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64');

/** The body of the SQS message that Celery sends for a task, without some of its headers. */
export function celeryMessage(task: string, args: readonly unknown[], kwargs: object): string {
  const id = randomUUID();
  return base64Of({
    body: base64Of([args, kwargs, { callbacks: null, errbacks: null, chain: null, chord: null }]),
    'content-encoding': 'utf-8',
    'content-type': 'application/json',
    headers: { lang: 'py', task, id, retries: 0, root_id: id, parent_id: null },
    properties: {
      correlation_id: id,
      delivery_mode: 2,
      body_encoding: 'base64',
      delivery_tag: randomUUID(),
    },
  });
}
