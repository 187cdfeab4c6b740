import { callSocket } from '../../../proto/calls/call-socket.ts';
import { limits } from '../../../proto/limits.ts';
import type { CallSocket } from './call-socket.ts';
import type { HttpAnswer } from './http-exchange.ts';
import type { NodePool, SocketTry } from './message-call.ts';
import type { PoolRequest, ResponseHandler } from './pool.ts';
import { hasFakeTimers, type RestPool } from './rest-pool.ts';

/** How long the client stays with REST after a refused upgrade, or when sockets keep breaking. */
const refusedMs = 60_000;
/** While this many REST requests are open, a further call rather waits for a socket. */
const crowdSize = 8;
/** An upgrade that fails only after this long has met silence, and not a refusal. */
const silenceMs = 2_000;

/**
 * The REST connections to one node, and the WebSockets for send, receive and settle.
 *
 * A client's first calls use REST until the node has announced its socket, so that none waits for
 * an upgrade that may fail. But each call on REST needs a connection, and an overloaded node accepts
 * them more slowly than retries open them. So all calls wait for one upgrade if a socket has worked
 * before, or if they are many.
 */
export class SocketPool implements NodePool {
  readonly #rest: RestPool;
  readonly #upgrade: (token: string) => Promise<CallSocket>;
  /** The open sockets, oldest first. A call takes the first that has room. */
  readonly #sockets = new Set<CallSocket>();
  #isUpgrading = false;
  #hasHadSocket = false;
  /** The promise for which calls wait during an upgrade. */
  #news: Promise<boolean> | undefined;
  #resolveNews: ((isWorthTrying: boolean) => void) | undefined;
  /**
   * What the node has shown since the client last lost its sockets. A failed upgrade counts as
   * refused only if the node answers otherwise.
   */
  #shown: 'nothing' | 'answers' | 'announcement' | 'socket' = 'nothing';
  /** The earliest time of the next upgrade, in `performance.now()` ms. 0 while upgrades work. */
  #upgradeAt = 0;
  #brokenAt = Number.NEGATIVE_INFINITY;
  #isEnded = false;

  constructor(rest: RestPool, upgrade: (token: string) => Promise<CallSocket>) {
    this.#rest = rest;
    this.#upgrade = upgrade;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    return this.#rest.dispatch(request, handler);
  }

  noteAnswer({ status, header }: HttpAnswer): void {
    const protocols = header(callSocket.protocolsHeader)?.split(',');
    const announces = protocols?.some((one) => one.trim() === callSocket.framesProtocol);
    if (announces && this.#shown !== 'socket') {
      this.#shown = 'announcement';
    } else if (status < 300 && this.#shown === 'nothing') {
      this.#shown = 'answers';
    }
  }

  callOnSocket(attempt: SocketTry): boolean {
    if (hasFakeTimers()) {
      return false;
    }

    for (const socket of this.#sockets) {
      if (socket.call(attempt)) {
        this.#shown = 'socket';
        return true;
      }
    }
    return false;
  }

  /** The second call opens the socket. A script that makes only one never pays for it. */
  openSocket(token: string): Promise<boolean> | undefined {
    const usable = [...this.#sockets].filter(({ isUsable }) => isUsable);
    if (usable.length === 0 && this.#shown === 'socket') {
      this.#shown = 'nothing';
    }
    if (hasFakeTimers() || this.#isEnded || usable.some(({ isFull }) => !isFull)) {
      return undefined;
    }

    const isCrowded = this.#rest.openRequests >= crowdSize;
    const isWorthWaiting = (this.#hasHadSocket || isCrowded) && this.#upgradeAt === 0;
    if (isWorthWaiting || this.#isUpgradeDue) {
      void this.#open(token);
    }
    if (!isWorthWaiting || !this.#isUpgrading) {
      return undefined;
    }

    this.#news ??= new Promise((resolve) => {
      this.#resolveNews = resolve;
    });
    return this.#news;
  }

  renew(silentSince: number): void {
    for (const socket of this.#sockets) {
      socket.doubt(silentSince);
    }
    this.#rest.renew(silentSince);
  }

  async close(): Promise<void> {
    this.#end();
    await Promise.all([this.#rest.close(), ...[...this.#sockets].map((socket) => socket.retire())]);
  }

  destroy(): Promise<void> {
    this.#end();
    for (const socket of this.#sockets) {
      socket.destroy();
    }
    return this.#rest.destroy();
  }

  get #isUpgradeDue(): boolean {
    const isOffered = this.#shown === 'announcement' || this.#shown === 'socket';
    return isOffered && performance.now() >= this.#upgradeAt;
  }

  /** Lets the waiting calls try the sockets again, or sends them to REST. */
  #wakeCalls(isWorthTrying: boolean): void {
    this.#resolveNews?.(isWorthTrying);
    this.#news = undefined;
  }

  #end(): void {
    this.#isEnded = true;
    this.#wakeCalls(false);
  }

  async #open(token: string): Promise<void> {
    if (this.#isUpgrading || this.#sockets.size >= limits.clientSocketsMax) {
      return;
    }

    this.#isUpgrading = true;
    const begun = performance.now();
    const opening = this.#upgrade(token).then(
      (socket) => this.#add(socket),
      () => false,
    );
    void this.#rest.watch.findsStuck(opening).then((isStuck) => isStuck && this.#stayWithRest());
    const works = await opening;
    this.#isUpgrading = false;

    if (works) {
      this.#hasHadSocket = true;
      this.#upgradeAt = 0;
      this.#shown = 'socket';
      // The REST connections of the first calls would stay open for a minute, unused.
      this.#rest.renew();
    }

    const isRefused = !works && performance.now() - begun < silenceMs;
    if (isRefused && this.#shown !== 'nothing') {
      this.#stayWithRest();
    }
    this.#wakeCalls(!isRefused);
  }

  #stayWithRest(): void {
    this.#upgradeAt = performance.now() + refusedMs;
    this.#wakeCalls(false);
  }

  /** Keeps a socket until it closes. Resolves with whether its echo has come. */
  #add(socket: CallSocket): Promise<boolean> {
    if (this.#isEnded) {
      socket.destroy();
    }

    const openedAt = performance.now();
    this.#sockets.add(socket);
    socket.onDoubtEnd = () => this.#wakeCalls(true);
    void socket.closed.then((hasBroken) => {
      this.#sockets.delete(socket);
      if (hasBroken && openedAt > this.#brokenAt) {
        this.#noteBreak();
      }
    });

    void this.#rest.watch.findsDead(socket).then((isDead) => {
      if (isDead) {
        socket.giveUp();
        this.#rest.renew();
      }
    });
    return socket.echoed;
  }

  /** One break may be the node's crash. A second one soon after suggests a fault on the way. */
  #noteBreak(): void {
    const now = performance.now();
    if (now - this.#brokenAt < refusedMs) {
      this.#stayWithRest();
    }
    this.#brokenAt = now;
    this.#shown = 'nothing';
  }
}
