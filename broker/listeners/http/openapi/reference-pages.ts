import { readFile } from 'node:fs/promises';
import type { FastifyInstance } from 'fastify';
import { BrokerError } from '../../../core/broker-error.ts';

/**
 * Settings that keep the REST API reference page offline: no web fonts, no telemetry, no hosted
 * client.
 */
const configuration = {
  withDefaultFonts: false,
  telemetry: false,
  hideClientButton: true,
  orderSchemaPropertiesBy: 'preserve',
  showDeveloperTools: 'never',
  mcp: { disabled: true },
  agent: { disabled: true },
} as const;

/**
 * The HTML of the REST API reference. Its URLs are relative, because a proxy may serve it under a
 * base path.
 */
const page = `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Chasqui REST API</title></head>
<body>
<div id="app"></div>
<script src="js/scalar.js"></script>
<script>
const node = new URL('..', location.href).href.slice(0, -1);
const place = { url: node + '/openapi.json', servers: [{ url: node }] };
Scalar.createApiReference('#app', { ...${JSON.stringify(configuration)}, ...place });
</script>
</body>
</html>`;

/** The build copies this file out of Scalar's package: see `deploy/build/build.cjs`. */
const scriptFile = new URL('../../../../scalar.js', import.meta.url);

/**
 * Serves the API reference at `/docs/`. Its script has 4 MB and is read on first use: most nodes
 * never need it.
 */
export function addReferencePages(app: FastifyInstance): void {
  /** All requests share one reading of the file. */
  let script: Promise<Buffer> | undefined;
  // Browsers are redirected to the reference. Programs get a 404.
  app.get('/', { schema: { hide: true } }, async ({ headers }, reply) => {
    if (headers.accept?.includes('text/html') !== true) {
      throw new BrokerError('route_not_found');
    }
    return reply.redirect('docs/');
  });
  app.get('/docs', { schema: { hide: true } }, (_request, reply) => reply.redirect('docs/', 301));
  app.get('/docs/', { schema: { hide: true } }, (_request, reply) =>
    reply.type('text/html; charset=utf-8').send(page),
  );
  app.get('/docs/js/scalar.js', { schema: { hide: true } }, async (_request, reply) => {
    script ??= readFile(scriptFile).catch((error) => {
      script = undefined;
      throw error;
    });
    const bytes = await script;
    return reply.type('application/javascript; charset=utf-8').send(bytes);
  });
}
