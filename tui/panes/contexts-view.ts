import type { ListedContext } from '../commands/context/contexts.ts';
import type { Framed } from '../components/frame-lines.ts';
import type { Panes } from '../layout/arrange-panes.ts';
import type { UiState } from '../state/ui-state.ts';
import type { FittingColumn } from './fit-columns.ts';
import { listPane } from './list-pane.ts';

/** The connections that are saved on this machine. */
export function contextsView(state: UiState, panes: Panes): Framed {
  return listPane(state, panes, {
    view: 'contexts',
    isLocal: true,
    columns: columnsOf(state.contextName),
    empty: [
      'No context is saved yet.',
      'One leads to a broker. chasqui up starts a node on this machine, and makes one for it.',
    ],
    beginWith: [['c', 'add a context; its nodes are tried first']],
  });
}

const columnsOf = (here: string): FittingColumn<ListedContext>[] => [
  { title: 'name', width: 14, widthMax: 32, cell: ({ name }) => name },
  {
    title: 'in use',
    width: 7,
    cell: ({ current, name }) => (name === here ? '● here' : current ? '○ shell' : ''),
    token: ({ name }) => (name === here ? 'ok' : 'muted'),
  },
  {
    title: 'user',
    width: 14,
    cell: ({ loggedIn, username = '' }) => (loggedIn ? username : 'logged out'),
    token: ({ loggedIn }) => (loggedIn ? undefined : 'warn'),
  },
  {
    title: 'mark',
    rank: 1,
    width: 18,
    cell: ({ color = '', protected: isProtected }) => ` ${color} ${isProtected ? 'protected' : ''}`.trimEnd(),
    token: ({ color }) => color && `context-${color}`,
  },
  { title: 'nodes', width: 15, widthMax: Number.POSITIVE_INFINITY, cell: nodesText, token: () => 'muted' },
];

const nodesText = ({ nodes }: ListedContext): string => nodes.map((node) => node.replace(/^http:\/\//, '')).join(', ');
