import { errorCatalogue } from '../../proto/error-catalogue.ts';
import { code, page, prose, table } from './markdown.ts';

export function errorsSection(): string {
  const rows = Object.entries(errorCatalogue).map(([name, { status, exit, retryable, sentence }]) => [
    code(name),
    String(status),
    String(exit),
    retryable ? 'yes' : '',
    prose(sentence),
  ]);
  return page(
    '## Errors',
    'Every error has a stable `code`. You find it in the body of a REST answer (`application/problem+json`), in a `ChasquiError` of the SDK, and on stderr of a command with `--json`. The field `detail` describes the specific case. A *yes* in the column *retry* means that the same request may succeed later.',
    table(['code', 'status', 'exit code', 'retry', 'what it means'], rows),
  );
}
