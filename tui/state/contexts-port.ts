import type { ContextMark } from '../client/context-mark.ts';
import type { ListedContext, WantedMark } from '../commands/context/contexts.ts';
import type { BrokerPort } from './broker-port.ts';

/** What a form says of a context that is to be saved. */
export interface WantedContext extends ContextMark {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The file with the authority of their certificates. */
  readonly ca: string | undefined;
}

export interface Account {
  readonly username: string;
  readonly password: string;
  /** It is made first. */
  readonly isNew: boolean;
}

/** Where a context leads: a broker that has answered whoever is logged in. */
export interface Place {
  readonly contextName: string;
  readonly username: string;
  readonly mark: ContextMark;
  readonly port: BrokerPort;
  /** Ends its connections. */
  readonly close: () => Promise<void>;
}

/**
 * All that the screen asks of the connections that are saved on this machine, and the seam where tests put their own. Calls
 * reject as those of the broker do; `requestId` goes with all that they ask of nodes.
 */
export interface ContextsPort {
  readonly list: () => Promise<readonly ListedContext[]>;
  /** Tries every node first, and saves nothing when none answers. Gives what is wrong with the others. */
  readonly add: (wanted: WantedContext, requestId: string) => Promise<readonly string[]>;
  readonly remove: (name: string) => Promise<void>;
  /** Tells it apart on the screen, and guards it. */
  readonly mark: (name: string, wanted: WantedMark) => Promise<void>;
  /** Makes it the context that commands use when none is named. */
  readonly makeCurrent: (name: string) => Promise<void>;
  /** With the session that is saved. */
  readonly open: (name: string, requestId: string) => Promise<Place>;
  /** Saves the session in the context. */
  readonly logIn: (name: string, account: Account, requestId: string) => Promise<Place>;
}
