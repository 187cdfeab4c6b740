import { randomUUID } from 'node:crypto';
import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { type Failure, toProblem } from './error-responses.ts';

const failures: Readonly<Record<string, Failure>> = {
  HPE_HEADER_OVERFLOW: { code: 'headers_too_large' },
  ERR_HTTP_REQUEST_TIMEOUT: { code: 'request_timeout' },
};

/**
 * Answers a request that is not HTTP, is too large or never arrives in full, and closes its connection. There is no
 * Fastify reply at this point, so the response is written straight to the socket.
 */
export function answerBrokenRequest(error: NodeJS.ErrnoException, socket: Socket): void {
  const isClosed = error.code === 'ECONNRESET' || !socket.writable;
  if (isClosed || isUnused(socket) || isAnswering(socket) || isHandshaking(socket)) {
    socket.destroy();
    return;
  }
  const failure = failures[error.code ?? ''] ?? { code: 'invalid_request', detail: 'This is not an HTTP/1.1 request.' };
  const problem = toProblem(failure, randomUUID());
  const body = JSON.stringify(problem);
  const headers = [
    `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}`,
    'Content-Type: application/problem+json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    `X-Request-Id: ${problem.requestId}`,
    'Connection: close',
  ];
  socket.end(`${headers.join('\r\n')}\r\n\r\n${body}`);
  // After a timeout the parser still works, so the rest of the refused request would be executed.
  if (failure.code === 'request_timeout') socket.pause().destroySoon();
}

/**
 * Whether nothing was received. Browsers and proxies connect in advance, and would take an error for their next
 * response.
 */
const isUnused = ({ bytesRead }: Socket): boolean => bytesRead === 0;

/** Whether the TLS handshake is unfinished. A write would wait for it for ever and keep the connection open. */
function isHandshaking(socket: Socket): boolean {
  return (socket as { readonly secureConnecting?: boolean }).secureConnecting === true;
}

/** Whether a response has begun, so that a second one would corrupt it. Node checks the same internal field. */
function isAnswering(socket: Socket): boolean {
  const { _httpMessage: answer } = socket as { readonly _httpMessage?: ServerResponse | null };
  return answer?.headersSent === true;
}
