/**
 * Runs the workers of a flow until Ctrl-C. The job of an album sends one child job for each
 * picture, and each child calls a slow provider. Start these programs, each in its own terminal:
 *
 *     npm start -- --allow-origin http://127.0.0.1:8000
 *     node dist/examples/flow/provider.js
 *     node dist/examples/flow/flow.js
 *     node dist/examples/flow/site.js
 *
 * Then open http://127.0.0.1:8000, and restart this program while an album is in progress.
 * The variables CHASQUI_URL, CHASQUI_TOKEN and PROVIDER_URL name another broker and provider.
 */
import { ChasquiError, connect, type EndedReceipt, Reject } from 'chasqui-client';

interface Album {
  /** An id that no earlier album had. It must not contain a slash. */
  readonly id: string;
  readonly files: string[];
}

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const providerUrl = process.env.PROVIDER_URL ?? 'http://127.0.0.1:8001';
const chasqui = await connect();
process.once('SIGINT', () => chasqui.close());
process.once('SIGTERM', () => chasqui.close());

await chasqui.queues.create(
  { name: 'albums', dedupUntil: 'end', sendersCancel: true },
  { ifNotExists: true },
);
await chasqui.queues.create(
  {
    name: 'thumbnails',
    dedupUntil: 'end',
    keepAckedIds: true, // A parent that runs again joins its finished children.
    sendersCancel: true, // The web server cancels without the permission admin.
    maxLeasedPerKey: 2, // The key is the tenant.
    maxHoldMs: 60_000, // A worker may pass Retry-After on.
  },
  { ifNotExists: true },
);
await chasqui.topics.create({ name: 'progress' }, { ifNotExists: true });
const albums = chasqui.queue<Album>('albums');
const thumbnails = chasqui.queue<string>('thumbnails');
console.log('ready');

/** Sends news to the pages that watch an album. A failure does not stop the flow. */
async function announce(id: string, news: object) {
  await chasqui.topic('progress').publish(id, { payload: news }).catch(console.error);
}

const childWorker = thumbnails.work(
  async (job, { signal }) => {
    const response = await fetch(providerUrl, { method: 'POST', body: job.json(), signal });
    const text = await response.text();

    if (response.status === 429) {
      const seconds = Number(response.headers.get('retry-after')) || 1;
      return job.nack({ temporary: true, delayMs: seconds * 1000, hold: 'queue' });
    }
    if (!response.ok) {
      throw response.status === 422 ? new Reject(text) : new Error(`HTTP ${response.status}`);
    }
    return text;
  },
  // A call that has begun is paid for, so a deploy lets it finish.
  { concurrency: 4, results: true, stopGraceMs: 20_000 },
);

const parentWorker = albums.work(
  async (job, { signal }) => {
    const { id, files } = job.json();
    const children = files.map((file, index) => ({
      payload: file,
      key: job.key,
      dedupId: `${id}/${index}`,
    }));

    let done = 0;
    const onEnd = ({ state }: EndedReceipt) => {
      if (state === 'acked') {
        done += 1;
        job.progress({ done });
        void announce(id, { done });
      }
    };

    try {
      const ends = await thumbnails.send(children, { wait: true, signal, onEnd });
      const failed = ends.find(({ state }) => state !== 'acked');
      // The late cancel of an earlier run may drop children. The next attempt sends them again.
      if (failed?.state === 'dropped') {
        throw new Error(`thumbnail ${failed.id} was cancelled`);
      }
      if (failed) {
        throw new Reject(`thumbnail ${failed.id} is ${failed.state}`);
      }
      return ends.map(({ result }) => result);
    } finally {
      // A deploy aborts the signal too, but then the next attempt needs the children.
      if (signal.reason?.kind === 'cancelled') {
        await thumbnails.cancelPrefix(`${id}/`);
      }
    }
  },
  {
    concurrency: 100,
    results: true,
    onDone: (job) => announce(job.json<Album>().id, { state: 'acked' }),
    onDead: (job) => announce(job.json<Album>().id, { state: 'dead' }),
  },
);

await Promise.all([childWorker, parentWorker]);
