import { limits } from '../../../proto/limits.ts';
import type { ClusterSettings } from '../../client/client.ts';
import { defined } from '../../operations/defined.ts';
import { durationText, sizeText } from '../../text/numbers.ts';
import { defineCommand } from '../command.ts';
import { choice, duration, size } from '../option.ts';
import { details, text } from '../print/view.ts';

const yesOrNo = (describe: string) => choice('answer', ['no', 'yes'], describe);
const answersOf = ({ closed, dropsAbsentQos0, historyMs, historyBytes }: ClusterSettings) => ({
  closed: closed ? 'yes' : 'no',
  keepAbsentQos0: dropsAbsentQos0 ? 'no' : 'yes',
  ...(historyMs && { history: durationText(historyMs) }),
  ...(historyBytes && { historyBytes: sizeText(historyBytes) }),
});

export const settings = defineCommand({
  name: 'cluster settings',
  summary: 'Show the settings of the whole cluster; admins can change them',
  details: 'Closing a broker changes nothing that exists. The command lists what stays public.',
  arguments: {},
  options: {
    closed: yesOrNo('New queues, topics and subscriptions are private, and creating one needs a grant'),
    keepAbsentQos0: yesOrNo('The session of an absent MQTT client keeps QoS 0 messages'),
    history: duration('How long finished messages and their results are kept', {
      min: limits.historyMsMin,
      max: limits.historyMsMax,
    }),
    historyBytes: size('The size of the finished messages and results that each partition keeps', {
      min: limits.historyBytesMin,
      max: limits.historyBytesMax,
    }),
  },
  examples: [
    'chasqui cluster settings',
    'chasqui cluster settings --closed yes',
    'chasqui cluster settings --history 2d --history-bytes 1GiB',
  ],
  client: true,
  current: async (_values, { client, call }) => answersOf(await (await client()).clusterSettings(call)),
  view: () => text(settingsText),
  async run({ options: { closed, keepAbsentQos0: keeps, history, historyBytes }, context: { client, call } }) {
    const patch = defined({
      closed: closed && closed === 'yes',
      dropsAbsentQos0: keeps && keeps === 'no',
      historyMs: history,
      historyBytes,
    });
    if (Object.keys(patch).length === 0) return (await client()).clusterSettings(call);
    return (await client()).updateClusterSettings(patch, call);
  },
});

function settingsText(settings: ClusterSettings): string {
  const { closed, keepAbsentQos0, history = 'unknown', historyBytes = 'unknown' } = answersOf(settings);
  const lists = Object.entries(settings.stillPublic ?? {}).map(([kinds, { count, names }]): [string, string] => {
    const more = count > names.length ? ` and ${count - names.length} more` : '';
    return [`public ${kinds}`, count === 0 ? 'none' : `${count}: ${names.join(', ')}${more}`];
  });
  return details([
    ['closed', closed],
    ['keep absent QoS 0', keepAbsentQos0],
    ['history', history],
    ['history bytes', historyBytes],
    ...lists,
  ]);
}
