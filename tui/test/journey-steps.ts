// The steps of two ordinary users' day in the terminal UI. They do not depend on where the broker
// runs.
import * as assert from 'uvu/assert';
import type { SimulatedUser } from './simulated-user.ts';

const password = 'correct horse';

export async function registerAndLogInAgain(user: SimulatedUser, name: string): Promise<void> {
  const welcome = await user.sees(/Welcome to Chasqui.*▸ Log in Register/);
  assert.not.match(welcome, /✖|token|Queues/);
  await user.answers('Register');
  await user.fillsIn(name, password, password);
  await user.sees(new RegExp(`chasqui ${name}@.*● live.*\\[0 home\\]`));

  await user.looksUp('log out');
  await user.answers('Log out');
  await user.sees(/not logged in.*Welcome to Chasqui/);
  await user.answers('Log in');
  await user.fillsIn(name, password);
  await user.sees(new RegExp(`chasqui ${name}@.*● live.*\\[0 home\\]`));
}

async function create(user: SimulatedUser, kind: 'queue' | 'topic', name: string): Promise<void> {
  await user.presses('create');
  await user.sees(new RegExp(`Create a ${kind}`));
  await user.fillsIn(name);
  await user.sees(new RegExp(`▸ ${name} .*${name} created`));
}

/** The method that finds a key. During an incident, only the help shows home's everyday keys. */
type FindKey = 'presses' | 'looksUp';

async function send(
  user: SimulatedUser,
  verb: 'send' | 'publish',
  text: string,
  findKey: FindKey = 'presses',
): Promise<void> {
  await user[findKey](verb);
  await user.sees(/(Send|Publish) to .*Payload/);
  await user.fillsIn(text);
  await user.sees(/✔ (Sent|Published).*\? all keys/);
}

/** Receives one message on home, and acks it. A short wait is no trouble. */
async function receiveCalmly(user: SimulatedUser, name: string, text: string): Promise<void> {
  await user.selects(name);
  await user.presses('receive');
  await user.sees(new RegExp(`Nothing needs attention.*▸ (└ )?${name} .*Received .*${text}`));
  await user.presses('ack');
  await user.sees(/✔ Acked/);
}

/** Receives one message from its row on home, and acks it. Other causes may be on the screen. */
async function receiveFromRow(user: SimulatedUser, name: string, text: string): Promise<void> {
  await user.selects(name);
  await user.looksUp('receive');
  await user.sees(new RegExp(`Received .*${text}`));
  await user.presses('ack');
  await user.sees(/✔ Acked/);
}

/** Starts to consume, acks a message that `other` causes meanwhile, and cancels. */
async function ackPushed(user: SimulatedUser, text: string, other: () => Promise<void>) {
  await user.answers('Ack each by key');
  await user.sees(/Waiting for a message/);
  await other();
  await user.sees(new RegExp(`1 held.*${text}`));
  await user.presses('ack');
  await user.sees(/0 held/);
  await user.presses('stop consuming');
  await user.sees(/Stopped consuming/);
}

/** Leo may not receive from Ana's queue, until she grants it from the queue's row. */
async function letLeoIn(ana: SimulatedUser, leo: SimulatedUser): Promise<void> {
  await leo.selects('orders');
  await leo.presses('receive');
  const refusal = await leo.sees(
    /✖ orders belongs to ana.* Ask ana to run: chasqui grant add leo orders --consume/,
  );
  assert.not.match(refusal, 'first order');

  await ana.looksUp('share or grant');
  await ana.sees(/Access to orders.*not shared/);
  await ana.presses('grant a user');
  await ana.sees(/Grant permissions on orders/);
  await ana.fillsIn('leo');
  await ana.sees(/leo consume grant for orders/);
  await ana.presses('back');
  await ana.sees(/▸ orders/);
}

export async function useQueues(ana: SimulatedUser, leo: SimulatedUser): Promise<void> {
  await create(ana, 'queue', 'orders');
  await leo.sees(/▸ orders/);
  await create(leo, 'queue', 'bills');
  await ana.sees(/bills .*▸ orders/);

  await send(ana, 'send', 'first order');
  await letLeoIn(ana, leo);
  await receiveCalmly(leo, 'orders', 'first order');

  await leo.presses('subscribe');
  await ackPushed(leo, 'second order', () => send(ana, 'send', 'second order'));
}

export async function createTopics(ana: SimulatedUser, leo: SimulatedUser): Promise<void> {
  await ana.presses('next pane');
  await create(ana, 'topic', 'news');
  await leo.presses('next pane');
  await leo.sees(/▸ news/);
  await create(leo, 'topic', 'sport');
}

export async function useTopics(
  ana: SimulatedUser,
  leo: SimulatedUser,
  { hasIncident = false } = {},
): Promise<void> {
  const findKey = hasIncident ? 'looksUp' : 'presses';
  const receive = hasIncident ? receiveFromRow : receiveCalmly;

  await leo.selects('news');
  await leo[findKey]('subscribe');
  await leo.sees(/Subscribe to .*news\/#.*Access ● not shared/);
  await leo.fillsIn('reader');
  await leo.sees(/└ reader/);

  // The subscription collects a message while nobody listens, and later pushes one.
  await send(ana, 'publish', 'collected', findKey);
  await receive(leo, 'reader', 'collected');
  await leo.looksUp('consume');
  await ackPushed(leo, 'pushed', () => send(ana, 'publish', 'pushed', findKey));

  await leo.sees(/▸ └ reader/);
  await leo.looksUp('delete');
  await leo.answers('Delete');
  await leo.sees(/✔ Subscription reader deleted/);
}

async function failToDelete(user: SimulatedUser, view: string, name: string, owner: string) {
  await user.presses(view);
  await user.selects(name);
  await user.looksUp('delete');
  // The header marks a node that is down in the same way, and a pane below it names the owner.
  await user.sees(new RegExp(`✖ [^╭]*${owner}`));
}

async function remove(user: SimulatedUser, view: string, name: string): Promise<void> {
  await user.presses(view);
  await user.selects(name);
  await user.looksUp('delete');
  await user.answers('Delete');
  await user.sees(new RegExp(`✔ \\w+ ${name} deleted`));
}

export async function deleteAll(ana: SimulatedUser, leo: SimulatedUser): Promise<void> {
  await failToDelete(ana, 'queues', 'bills', 'leo');
  await failToDelete(ana, 'topics', 'sport', 'leo');
  await failToDelete(leo, 'queues', 'orders', 'ana');
  await failToDelete(leo, 'topics', 'news', 'ana');

  // Another user's subscription does not keep the owner from deleting the topic.
  await leo.presses('subscribe');
  await leo.sees(/Subscribe to .*news\/#/);
  await leo.fillsIn('late-reader');
  await leo.sees(/✔ Subscription late-reader gets/);

  await Promise.all([remove(ana, 'topics', 'news'), remove(leo, 'queues', 'bills')]);
  await Promise.all([remove(ana, 'queues', 'orders'), remove(leo, 'topics', 'sport')]);
  await leo.presses('subs');
  await leo.sees(/No subscriptions yet/);
  await leo.presses('home');
  await leo.sees(/No queues yet.*No topics yet/);
}
