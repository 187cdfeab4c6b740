import { setTimeout } from 'node:timers/promises';
import { callSocket } from '../../../proto/calls/websocket-framing.ts';
import { limits } from '../../../proto/limits.ts';
import type { HttpResponse } from '../transport/http-exchange.ts';
import type { NodePool, SocketTry } from '../transport/message-call-types.ts';
import type { CallSocket } from './call-socket.ts';
import type { PoolRequest, ResponseHandler } from './connection-pool-types.ts';
import { hasFakeTimers, type RestPool } from './rest-pool.ts';

/** How long the client stays with REST after a refused upgrade, or when sockets keep breaking. */
const refusedMs = 60_000;
/** While this many REST requests are open, a further call rather waits for a socket. */
const crowdSize = 8;
/** An upgrade that fails only after this long has met silence, and not a refusal. */
const silenceMs = 2_000;
/**
 * An upgrade without a response is repeated after this long, because its connection may be lost. It
 * goes on too, because it may only wait for an overloaded node, and would lose its place in line.
 * Each upgrade that still waits doubles the time.
 */
const repeatMsDefault = 10_000;

/**
 * The REST connections to one node, and the WebSockets for send, receive and settle.
 *
 * A client's first calls use REST until the node has announced its socket, so that none waits for
 * an upgrade that may fail. But each call on REST needs a connection, and an overloaded node
 * accepts them more slowly than retries open them. So all calls wait for one upgrade if a socket
 * has worked before, if a call has timed out, or if they are many.
 */
export class SocketPool implements NodePool {
  readonly #rest: RestPool;
  readonly #upgrade: (token: string) => Promise<CallSocket>;
  readonly #repeatMs: number;
  /** The open sockets, oldest first. A call takes the first that has capacity. */
  readonly #sockets = new Set<CallSocket>();
  #isUpgrading = false;
  #hasLastUpgradeFailed = false;
  /** The upgrades without a response, also the overdue ones. */
  #openUpgrades = 0;
  /** Whether a socket has worked, or a call has timed out. */
  #avoidsRest = false;
  /** The promise for which calls wait during an upgrade. */
  #news: Promise<boolean> | undefined;
  #resolveNews: ((isWorthTrying: boolean) => void) | undefined;
  /**
   * What the node has shown since the client last lost its sockets. A failed upgrade counts as
   * refused only if the node responds otherwise.
   */
  #shown: 'nothing' | 'answers' | 'announcement' | 'socket' = 'nothing';
  /** The earliest time of the next upgrade, in `performance.now()` ms. 0 while upgrades work. */
  #upgradeAt = 0;
  #brokenAt = Number.NEGATIVE_INFINITY;
  #isEnded = false;

  constructor(
    rest: RestPool,
    upgrade: (token: string) => Promise<CallSocket>,
    repeatMs = repeatMsDefault,
  ) {
    this.#repeatMs = repeatMs;
    this.#rest = rest;
    this.#upgrade = upgrade;
  }

  dispatch(request: PoolRequest, handler: ResponseHandler): boolean {
    return this.#rest.dispatch(request, handler);
  }

  recordResponse({ status, header }: HttpResponse): void {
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
    const isWorthWaiting = (this.#avoidsRest || isCrowded) && this.#upgradeAt === 0;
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
    this.#avoidsRest = true;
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

    // A break of the working sockets would end this upgrade too, so one failure proves no refusal.
    const hasSecondTry = this.#shown === 'socket' && !this.#hasLastUpgradeFailed;

    this.#isUpgrading = true;
    const begun = performance.now();
    const overdue = setTimeout(this.#repeatMs * 2 ** this.#openUpgrades, false, { ref: false });
    const opening = Promise.race([this.#upgradeOnce(token), overdue]);
    void this.#rest.watch.findsStuck(opening).then((isStuck) => isStuck && this.#stayWithRest());
    const works = await opening;
    this.#isUpgrading = false;
    this.#hasLastUpgradeFailed = !works;

    const isRefused = !works && !hasSecondTry && performance.now() - begun < silenceMs;
    if (isRefused && this.#shown !== 'nothing') {
      this.#stayWithRest();
    }
    this.#wakeCalls(!isRefused);
  }

  /** Opens a socket, and gives it to the waiting calls. Resolves with whether it works. */
  async #upgradeOnce(token: string): Promise<boolean> {
    this.#openUpgrades += 1;
    const socket = await this.#upgrade(token).catch(() => undefined);
    this.#openUpgrades -= 1;
    if (socket === undefined || !(await this.#add(socket))) {
      return false;
    }

    this.#avoidsRest = true;
    this.#upgradeAt = 0;
    this.#shown = 'socket';
    // The REST connections of the first calls would stay open for a minute, unused.
    this.#rest.renew();
    this.#wakeCalls(true);
    return true;
  }

  #stayWithRest(): void {
    this.#upgradeAt = performance.now() + refusedMs;
    this.#wakeCalls(false);
  }

  /** Keeps a socket until it closes. Resolves with whether its echo has come. */
  #add(socket: CallSocket): Promise<boolean> {
    if (this.#isEnded || this.#sockets.size >= limits.clientSocketsMax) {
      socket.destroy();
    }

    const openedAt = performance.now();
    this.#sockets.add(socket);
    socket.onDoubtEnd = () => this.#wakeCalls(true);
    void socket.closed.then((hasBroken) => {
      this.#sockets.delete(socket);
      if (hasBroken && openedAt > this.#brokenAt) {
        this.#recordBreak();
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

  /** One break may be the node's crash. A second one soon after suggests a problem on the way. */
  #recordBreak(): void {
    const now = performance.now();
    if (now - this.#brokenAt < refusedMs) {
      this.#stayWithRest();
    }
    this.#brokenAt = now;
    this.#shown = 'nothing';
  }
}
