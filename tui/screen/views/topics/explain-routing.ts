import type { RouteExplanation } from '../../../client/client.ts';
import { explanationLines } from '../../../text/routing-text.ts';
import { addConnectionFlags } from '../../../text/suggested-commands.ts';
import type { PollCall } from '../../data-poller.ts';
import { TextPane } from '../../lists/text-pane.ts';
import { pageOf, type ScreenAction } from '../../page.ts';
import { commandAction } from '../../run-command-form.ts';
import type { Screen } from '../../screen.ts';
import { paragraph, span } from '../../terminal/styled-line.ts';

/** Asks for an address, which starts with `address`, and shows who would get a message to it. */
export function explainRoutingAction(screen: Screen, address: string): ScreenAction {
  return commandAction(screen, {
    command: 'route explain',
    key: 'explain',
    label: 'who gets it',
    changes: false,
    form: { title: 'Who would get a message?', values: { address } },
    onDone: ({ rows }, { key }) =>
      openExplanation(screen, rows[0] as RouteExplanation, key?.trim()),
  });
}

/** Opens an explanation and keeps it current, so that the user sees a client arrive. */
function openExplanation(screen: Screen, first: RouteExplanation, key: string | undefined): void {
  const query = { address: first.address, ...(key && { key }) };
  const fetch = (call: PollCall) => screen.client.topics.explain(query, call);
  const pane = new TextPane(({ width }) => {
    const { value = first } = screen.read(`explain ${JSON.stringify(query)}`, fetch, {
      everyMs: 3_000,
    });
    const lines = explanationLines(value).flatMap(({ text, indent, tone }) =>
      paragraph(addConnectionFlags(text, screen.connection.target), width - indent, tone).map(
        (line) => [span(' '.repeat(indent)), ...line],
      ),
    );
    return { title: [span(`Route of ${first.address}`, 'title')], lines };
  });
  screen.open(pageOf(pane));
}
