import { ChasquiError } from '../../client/chasqui-error.ts';
import type { ListedContext } from '../../commands/context/contexts.ts';
import type { ContextsPort, Place } from '../contexts-port.ts';
import { FakeBroker } from './fake-broker.ts';
import type { ManualClock } from './manual-clock.ts';

/** The contexts of a test, each with a broker of its own. Nobody answers at addresses with `down` in them. */
export class FakeContexts implements ContextsPort {
  readonly saved = new Map<string, ListedContext>();
  readonly brokers = new Map<string, FakeBroker>();
  /** Those whose connections have ended. */
  readonly closed: string[] = [];
  /** While set, whoever opens one waits for it. */
  gate: Promise<void> | undefined;
  readonly #clock: ManualClock;

  constructor(clock: ManualClock) {
    this.#clock = clock;
  }

  /** One that was there before; gives its broker. */
  save(name: string, known: Partial<ListedContext> = {}, broker = new FakeBroker(this.#clock)): FakeBroker {
    const { nodes = [`http://${name}.example:7470`] } = known;
    this.saved.set(name, { name, learned: [], current: false, loggedIn: false, ...known, nodes });
    broker.nodeAddress = new URL(nodes[0]!).host;
    this.brokers.set(name, broker);
    return broker;
  }

  readonly list: ContextsPort['list'] = async () => [...this.saved.values()];

  readonly add: ContextsPort['add'] = async ({ ca: _, ...wanted }) => {
    const silent = wanted.nodes.filter((node) => node.includes('down')).map((node) => `${node}: connection refused.`);
    if (silent.length === wanted.nodes.length) throw new ChasquiError('unreachable', { detail: silent.join(' ') });
    this.save(wanted.name, wanted);
    return silent;
  };

  readonly remove: ContextsPort['remove'] = async (name) => void this.saved.delete(name);

  readonly mark: ContextsPort['mark'] = async (name, { color, protected: isProtected = false }) => {
    const { color: _, ...unmarked } = this.saved.get(name)!;
    const marked = { ...unmarked, protected: isProtected };
    this.saved.set(name, color === undefined || color === 'none' ? marked : { ...marked, color });
  };

  readonly makeCurrent: ContextsPort['makeCurrent'] = async (name) => {
    for (const each of this.saved.values()) this.saved.set(each.name, { ...each, current: each.name === name });
  };

  readonly open: ContextsPort['open'] = async (name) => {
    await this.gate;
    const { color, loggedIn, protected: isProtected = false, username = '' } = this.saved.get(name)!;
    if (!loggedIn) throw new ChasquiError('unauthenticated');
    const mark: Place['mark'] = { protected: isProtected, ...(color === undefined ? {} : { color }) };
    const close = async (): Promise<void> => void this.closed.push(name);
    return { contextName: name, username, mark, port: this.brokers.get(name)!, close };
  };

  readonly logIn: ContextsPort['logIn'] = async (name, { isNew, password, username }) => {
    if (!isNew && password !== 'right password') throw new ChasquiError('invalid_credentials');
    this.saved.set(name, { ...this.saved.get(name)!, loggedIn: true, username });
    return await this.open(name, '');
  };
}
