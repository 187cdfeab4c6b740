import { keyLabel } from './terminal/input-events.ts';

const moveKeys = {
  open: { keys: ['enter'], meaning: 'Open the selected row, or confirm' },
  back: { keys: ['escape'], meaning: 'Go back: cancel, close, or clear the search' },
  down: { keys: ['down', 'j'], meaning: 'Move down' },
  up: { keys: ['up', 'k'], meaning: 'Move up' },
  left: { keys: ['left', 'h'], meaning: 'Move left' },
  right: { keys: ['right', 'l'], meaning: 'Move right' },
  pageDown: { keys: ['pagedown', 'ctrl-d'], meaning: 'Move a page down' },
  pageUp: { keys: ['pageup', 'ctrl-u'], meaning: 'Move a page up' },
  first: { keys: ['g', 'home'], meaning: 'Go to the first row' },
  last: { keys: ['G', 'end'], meaning: 'Go to the last row' },
  nextPane: { keys: ['tab'], meaning: 'Go to the next pane or field' },
  previousPane: { keys: ['shift-tab'], meaning: 'Go to the previous pane or field' },
  zoom: { keys: ['+'], meaning: 'Enlarge the pane, or shrink it again' },
} as const;

const listKeys = {
  search: { keys: ['/'], meaning: 'Search the list' },
  nextColumn: { keys: ['>'], meaning: 'Choose the next column of messages, and count its values' },
  previousColumn: { keys: ['<'], meaning: 'Choose the previous column of messages' },
  filterByCell: {
    keys: ['='],
    meaning: 'Show only the messages with the value of the chosen cell',
  },
  sort: { keys: ['s'], meaning: 'Sort the list by a column' },
  history: { keys: ['H'], meaning: 'Chart the last two minutes, hour or day' },
  mark: { keys: [' '], meaning: 'Mark or unmark the row' },
  markAll: { keys: ['*'], meaning: 'Mark or unmark all rows' },
  copy: { keys: ['y'], meaning: 'Copy the name, payload or command' },
} as const;

const manageKeys = {
  create: { keys: ['c'], meaning: 'Create an item in the list' },
  options: { keys: ['O'], meaning: 'Change the options of the selected item' },
  access: { keys: ['i'], meaning: 'Share a queue or subscription, or let one user in' },
  delete: { keys: ['d'], meaning: 'Remove, after a question: delete, purge, or drain a node' },
  undo: { keys: ['u'], meaning: 'Undo a deletion within five seconds' },
  pause: {
    keys: ['z'],
    meaning: 'Pause a queue, subscription, schedule or feed, or stop a local node',
  },
  resume: { keys: ['Z'], meaning: 'Resume a queue, subscription, schedule, feed or node' },
  subscribe: {
    keys: ['S'],
    meaning:
      'Subscribe: consume a queue or subscription as C does, or add a subscription to a topic',
  },
  explain: { keys: ['W'], meaning: 'Say who would get a message to an address' },
  useContext: { keys: ['U'], meaning: 'Make the context the default of shells' },
} as const;

const messageKeys = {
  send: { keys: ['p'], meaning: 'Send or publish a message, or run a schedule now' },
  receive: { keys: ['r'], meaning: 'Receive a message' },
  consume: { keys: ['C'], meaning: 'Consume: messages arrive by themselves until Esc' },
  ack: { keys: ['a'], meaning: 'Ack a received message' },
  nack: { keys: ['x'], meaning: 'Nack a received message: it is retried' },
  reject: { keys: ['X'], meaning: 'Reject a received message: it becomes a dead letter' },
  extend: { keys: ['e'], meaning: 'Extend the lease of a received message' },
  release: {
    keys: ['b'],
    meaning: 'Give a received message back, or take one back from a hung worker',
  },
  retry: {
    keys: ['R'],
    meaning: 'Retry now: the marked messages, or all of the queue or incident',
  },
  postpone: {
    keys: ['P'],
    meaning: 'Postpone the matches of a search, so that the others go first',
  },
  undoPostpone: { keys: ['A'], meaning: 'Make the postponed messages ready again' },
  deadLetters: { keys: ['D'], meaning: 'Open the dead letters' },
  redrive: { keys: ['m'], meaning: 'Redrive the selected or marked dead letters' },
  redriveAll: { keys: ['M'], meaning: 'Redrive all listed dead letters' },
  deleteMatches: {
    keys: ['ctrl-x'],
    meaning: 'Delete all messages that match the search, after a question',
  },
  resend: { keys: ['E'], meaning: 'Edit the message: replace it, or else send a copy' },
  feed: { keys: ['f'], meaning: 'Watch the live feed' },
  next: { keys: ['n'], meaning: 'Open the next message' },
  previous: { keys: ['N'], meaning: 'Open the previous message' },
  decode: { keys: ['B'], meaning: 'Decode binary payloads as MessagePack, CBOR or Protobuf' },
  format: { keys: ['v'], meaning: 'View the payload as JSON, text or bytes' },
  save: { keys: ['w'], meaning: 'Write the payload, the marked messages or the token to a file' },
  saveAll: {
    keys: ['ctrl-s'],
    meaning: 'Save all messages of the list, search or feed to one file',
  },
  pager: { keys: ['o'], meaning: 'Open the payload or token in $PAGER' },
  pipe: { keys: ['|'], meaning: 'Pipe the payload or token to a command' },
  showAlone: { keys: ['V'], meaning: 'Show the token alone, to select it with the mouse' },
} as const;

const formKeys = {
  newLine: { keys: ['ctrl-j', 'shift-enter', 'alt-enter'], meaning: 'Start a new line in a form' },
  editor: { keys: ['ctrl-o'], meaning: 'Edit the field in $EDITOR' },
  earlierPayload: { keys: ['ctrl-p'], meaning: 'Recall an earlier payload of this login' },
  laterPayload: { keys: ['ctrl-n'], meaning: 'Return to a later payload, or to your own text' },
} as const;

const screenKeys = {
  palette: { keys: [':'], meaning: 'Go to a name, or run a command' },
  flow: { keys: ['F'], meaning: 'Show the map of the flow' },
  incidents: {
    keys: ['I'],
    meaning: 'List past incidents: of the selected queue or subscription in its view, or else all',
  },
  log: { keys: ['@'], meaning: 'Show your actions as shell commands' },
  demo: { keys: ['T'], meaning: 'Start or stop demo traffic' },
  logOut: { keys: ['L'], meaning: 'Log out, after a question' },
  refresh: { keys: ['ctrl-r'], meaning: 'Refresh now' },
  redraw: { keys: ['ctrl-l'], meaning: 'Redraw the screen' },
  suspend: { keys: ['ctrl-z'], meaning: 'Suspend to the shell; fg returns' },
  interrupt: { keys: ['ctrl-c'], meaning: 'Stop a running job, or quit at once' },
  help: { keys: ['?'], meaning: 'Show the keys' },
  quit: { keys: ['q'], meaning: 'Quit' },
} as const;

/** The groups of keys by their headings. The help and docs/keys.md list them in this order. */
export const keyGroups = {
  Messages: messageKeys,
  Manage: manageKeys,
  List: listKeys,
  Move: moveKeys,
  Screen: screenKeys,
  Forms: formKeys,
};

/**
 * The table of keys. An action names a meaning from this table and never a key, so a key means the
 * same in every view.
 */
export const keyTable = {
  ...moveKeys,
  ...listKeys,
  ...manageKeys,
  ...messageKeys,
  ...formKeys,
  ...screenKeys,
};

/** A meaning from the table of keys, or the number of a tab. */
export type KeyMeaning = keyof typeof keyTable | number;

export function keysOf(meaning: KeyMeaning | undefined): readonly string[] {
  if (meaning === undefined) {
    return [];
  }
  return typeof meaning === 'number' ? [String(meaning)] : keyTable[meaning].keys;
}

/** The locations in which keys work, for a key that is pressed elsewhere. */
const keysByLocation: Readonly<Record<string, readonly KeyMeaning[]>> = {
  'in a list': ['open', 'search', 'copy'],
  'in a list or a text': ['down', 'up', 'pageDown', 'pageUp', 'first', 'last'],
  'where there are tabs or columns to choose': ['left', 'right'],
  'where there are several panes': ['nextPane', 'previousPane'],
  'in the lists of queues, topics, subscriptions and MQTT clients': ['sort'],
  'in the lists of queues (1), topics (2), subscriptions (3), users (5), contexts (6) and schedules (9)':
    ['create'],
  'on a queue, topic, subscription, schedule or context': ['options', 'delete'],
  'on a queue, subscription, schedule or node, and in a feed': ['pause', 'resume'],
  'on a queue (1), a topic (2) or a schedule (9)': ['send'],
  'on a queue (1), a topic (2) or a subscription (3)': ['feed', 'subscribe'],
  'on a queue (1) or a subscription (3)': [
    'receive',
    'consume',
    'access',
    'retry',
    'postpone',
    'undoPostpone',
    'deadLetters',
    'redriveAll',
  ],
  'on a topic (2)': ['explain'],
  'on a context (6)': ['useContext'],
  'on a message that you have received with r': ['ack', 'nack', 'reject', 'extend', 'release'],
  'on a dead letter (D)': ['redrive'],
  'on the messages of a queue or subscription': ['mark', 'markAll', 'deleteMatches'],
  'in a full list of messages': ['nextColumn', 'previousColumn', 'filterByCell'],
  'on a message': ['resend', 'save', 'pager', 'pipe'],
  'in a message that you have opened with Enter': ['next', 'previous', 'format'],
  'in a list of messages, and in a feed': ['saveAll'],
  'on a message or an address whose payload is not JSON': ['decode'],
  'on a new token or secret': ['showAlone'],
  'in the payload or the filters of a form': ['newLine', 'editor'],
  'in a form that sends a message (p)': ['earlierPayload', 'laterPayload'],
};

/** Says that a key has no effect here, and what helps. */
export function noEffectText(name: string, isDialog: boolean): string {
  const start = `${keyLabel(name)} does nothing here.`;
  if (isDialog) {
    return `${start} Enter confirms, Esc cancels.`;
  }
  if (/^(?![a-z])\p{L}/iu.test(name)) {
    return `${start} The keys are the letters a to z: switch your keyboard layout.`;
  }
  const location = Object.entries(keysByLocation).find(([, meanings]) =>
    meanings.flatMap(keysOf).includes(name),
  )?.[0];
  return `${start} ${location === undefined ? '? shows the keys.' : `It works ${location}.`}`;
}
