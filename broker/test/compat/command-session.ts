type Row = Record<string, unknown>;

/**
 * One command a line, as a script would run them on a new node. `$lease` and `$id` are fields of
 * the last response that had them; text after `<<` goes to stdin.
 */
const script = `
register eve --password-stdin << long password
login eve --password-stdin --url $url --context eve << long password
whoami
queue create q --max-attempts 2
queue create q
queue create q --if-not-exists
queue create bills --private yes --max-length 1
queue ls
queue ls --json
queue info q
queue info nowhere
queue update q --lease 2m
queue update q
queue send q {"n":1} --key k --header a=1
queue send q hello --raw
queue send q --lines - << 1\\n2\\n3\\n4\\n5
queue send q later --delay 1h --dedup-id d
queue send q later --delay 1h --dedup-id d
queue send bills 1
queue send bills 2
queue browse q
queue browse q --state scheduled
queue receive q
queue consumers q
queue extend q $lease --by 5m
queue ack q $lease
queue ack q $lease
queue receive q
queue nack q $lease --delay 0
queue receive q
queue release q $lease
queue receive q
queue reject q $lease --reason spoilt
queue browse q --state dead
message status $id
queue redrive q
queue delete q $id --yes
queue receive q --count 2 --ack
queue receive bills --ack --raw
queue receive bills
queue pause q
queue resume q
queue purge q --yes
queue rm q --yes
queue rm q --yes
queue rm q --yes --if-exists
topic create t
topic ls
topic info t
topic update t --retention 2h
sub create s t/#
sub ls
sub info s
sub update s --max-attempts 3
topic publish t/a/b {"n":1}
topic read t
sub receive s
sub ack s $lease
sub browse s
sub seek s --to latest --yes
sub seek s --to earliest --yes
sub pause s
sub resume s
sub purge s --yes
sub rm s --yes
topic purge t --yes
topic rm t --yes
stats
token create shop --for o* --publish --expires 30d
token ls
token rm $id
login --data $folder/data --context admin
user ls --context admin
grant add bob bills --consume --context admin
grant ls --context admin
grant rm bob bills --context admin
user disable eve --context admin
user enable eve --context admin
user promote eve --context admin
user demote eve --context admin
user passwd ana --password-stdin --context admin << longer password
user ls --context ana
cluster status --partitions
completion bash
context ls
context add other http://127.0.0.1:1
context use bob
context rm other --yes
cluster status
queue create failed
queue create jobs --dead-to failed --label team=shop
queue send jobs 1
queue receive jobs
queue nack jobs $lease --delay 1h --error timeout
queue retry jobs
queue move jobs failed
queue receive failed
queue reject failed $lease
queue resend failed $id 2
queue receive failed
queue ack failed $lease --result done
message wait $id
schedule create tick 1 --queue jobs --cron @yearly --overlap skip
schedule ls
schedule info tick
schedule update tick --cron @monthly
schedule pause tick
schedule resume tick
schedule run tick
schedule rm tick --yes
topic create home
topic publish home/lamp on --retain
topic latest home
route explain home/lamp
topic clear home/lamp --yes
defs diff - << {"queues":[{"name":"defined"}]}
defs apply - << {"queues":[{"name":"defined"}]}
user create sam --password-stdin --context admin << long password
user quota sam --max-queues 3 --context admin
user info sam --context admin
user handover bob sam --context admin
access explain sam publish jobs --context admin
cluster settings --context admin
token create keys --for * --consume --sqs
unknown
queue create
queue create q --unknown
logout
`;

/** `exitCode`, and the fields of each kind of row that the command printed, with their types. */
export interface CommandResult {
  readonly command: string;
  readonly exitCode: number;
  readonly rows: readonly unknown[];
}

export type RunCommand = (
  words: readonly string[],
  given: { readonly stdin: string },
) => Promise<{ readonly exitCode: number; readonly out: string }>;

/** A new node with its data in `directory`/data, and commands that have the contexts ana and bob. */
interface SessionRig {
  readonly run: RunCommand;
  readonly url: string;
  readonly directory: string;
}

/** Runs the script and describes the result of each command. */
export async function runSession({ run, url, directory }: SessionRig): Promise<CommandResult[]> {
  const results: CommandResult[] = [];
  const known: Row = { url, folder: directory };
  for (const command of script.trim().split('\n')) {
    const [typed = '', stdin = ''] = command.split(' << ');
    const words = typed
      .split(' ')
      .map((word) => word.replace(/\$(\w+)/, (_, name: string) => String(known[name])));
    const ran = await run(words, { stdin: stdin.replaceAll('\\n', '\n') });
    const rows = readRows(ran.out);
    Object.assign(known, ...rows.filter((row) => typeof row === 'object'));
    results.push({ command, exitCode: ran.exitCode, rows: distinct(rows.map(shapeOf)) });
  }
  return results;
}

/** JSON lines; anything else that is printed counts as text. */
function readRows(out: string): unknown[] {
  const lines = out.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    try {
      return JSON.parse(line) as unknown;
    } catch {
      return line;
    }
  });
}

function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) {
    return distinct(value.map(shapeOf));
  }
  if (typeof value !== 'object' || value === null) {
    return typeof value;
  }
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, shapeOf(field)]));
}

const distinct = (shapes: readonly unknown[]): unknown[] =>
  [...new Set(shapes.map((shape) => JSON.stringify(shape)))].map(
    (text) => JSON.parse(text) as unknown,
  );
