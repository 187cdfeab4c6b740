import { TextPane } from '../lists/text-pane.ts';
import { pageOf, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { showOnBlankScreen } from '../terminal/external-programs.ts';
import { paragraph, span } from '../terminal/styled-line.ts';
import { exportActions } from './clipboard-save-pipe-actions.ts';

const kinds = {
  token: ['Token', 'Pass it to your program in CHASQUI_TOKEN.'],
  key: ['SQS key', 'Pass it to your program in these variables.'],
  secret: [
    'Webhook secret of',
    'Give it to the receiver, which checks the signature of each request with it.',
  ],
} as const;

/**
 * Shows a token or a webhook's secret, which cannot be fetched again, with the keys that copy and
 * save it.
 */
export function showSecret(
  screen: Screen,
  kind: keyof typeof kinds,
  name: string,
  value: string,
): void {
  const title = `${kinds[kind][0]} ${name}`;
  const advice = `This ${kind} is shown only once. ${kinds[kind][1]}`;
  const lines = (width: number) => [
    ...paragraph(advice, width, 'warn'),
    [],
    ...value.split('\n').flatMap((line) => paragraph(line, width)),
    [],
    ...paragraph(
      'To select it with the mouse, press V. That shows it in one piece.',
      width,
      'muted',
    ),
  ];
  const file = {
    name: `the ${kind}`,
    fileName: `${name}.${kind}`,
    isSecret: true,
    bytes: () => Buffer.from(value),
  };
  const alone: ScreenAction = {
    key: 'showAlone',
    label: 'select',
    inFooter: true,
    run: () => showOnBlankScreen(screen.terminal, value),
  };
  const actions = () => [alone, ...exportActions(screen, file)];
  screen.open(
    pageOf(
      new TextPane(
        ({ width }) => ({ title: [span(title, 'title')], lines: lines(width) }),
        actions,
      ),
    ),
  );
}
