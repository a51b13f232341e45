import { MILLISECOND } from '../../../../core/world/nanos.ts';
import {
  type Answer,
  decode,
  encode,
  type Packet,
  type Question,
  RECURSION_DESIRED,
  streamDecode,
  streamEncode,
  TRUNCATED_RESPONSE,
} from '../../../sim/names/dns-packet.ts';
import { ANY, type Endpoint } from '../../../sim/sockets/address.ts';
import type { Kernel } from '../../machine/kernel.ts';
import type { Handle, Owner } from '../owner.ts';

/** Address and port of a name server. */
export type Server = readonly [address: string, port: number];

/**
 * A DNS client's retry policy: the initial timeout in ms, which doubles each round, and the number of rounds over all
 * servers.
 */
export interface RetryPolicy {
  readonly timeout: number;
  readonly tries: number;
}

/** c-ares error codes, keyed by DNS response code. */
const ERRORS: Readonly<Record<string, string>> = {
  FORMERR: 'EFORMERR',
  SERVFAIL: 'ESERVFAIL',
  NXDOMAIN: 'ENOTFOUND',
  NOTIMP: 'ENOTIMP',
  REFUSED: 'EREFUSED',
};

/** Errors after which the next server is tried. */
const RETRYABLE = /^E(SERVFAIL|NOTIMP|REFUSED|CONNREFUSED)$/;

type QueryCallback = (error: string | null, answers: readonly Answer[]) => void;

/**
 * Queries name servers that run as programs in the simulated network, one after another, as c-ares does. `done` runs as
 * a callback of the process.
 */
export function queryServers(
  owner: Owner,
  servers: readonly Server[],
  question: Question,
  retryPolicy: RetryPolicy,
  done: QueryCallback,
): void {
  const query = new PendingQuery(owner, servers, question, retryPolicy, done);
  owner.handles.add(query);
  query.ask(0);
}

class PendingQuery implements Handle {
  readonly keepsAlive = true;
  private readonly owner: Owner;
  private readonly servers: readonly Server[];
  private readonly question: Question;
  private readonly retryPolicy: RetryPolicy;
  private readonly done: QueryCallback;
  /** Cleanup functions of the current attempt. */
  private cleanups: (() => void)[] = [];

  constructor(
    owner: Owner,
    servers: readonly Server[],
    question: Question,
    retryPolicy: RetryPolicy,
    done: QueryCallback,
  ) {
    this.owner = owner;
    this.servers = servers;
    this.question = question;
    this.retryPolicy = retryPolicy;
    this.done = done;
  }

  abandon(): void {
    for (const close of this.cleanups.splice(0)) close();
  }

  /** Sends the query for attempt number `attempt`. `lastError` is the error of the previous attempt. */
  ask(attempt: number, lastError = 'ETIMEOUT'): void {
    this.abandon();
    const { owner, servers, retryPolicy } = this;
    const { here, kernel } = owner;
    const round = Math.floor(attempt / servers.length);
    if (round === retryPolicy.tries) {
      this.end(lastError, []);
      return;
    }
    const retry = (error: string) => this.ask(attempt + 1, error);
    const timeout = retryPolicy.timeout * 2 ** round * MILLISECOND;
    const alarm = kernel.at(kernel.now + timeout, () => retry('ETIMEOUT'));
    this.cleanups.push(() => {
      alarm.wake = null;
    });
    const socket = here.network.openDatagrams(ANY, 0);
    if (typeof socket === 'string') return;
    this.cleanups.push(() => socket.close());

    const [address, port] = servers[attempt % servers.length]!;
    const id = attempt + 1;
    const query: Packet = { type: 'query', id, flags: RECURSION_DESIRED, questions: [this.question] };
    const onResponse = (packet: Packet | null) => {
      const error = packet === null ? 'ECONNREFUSED' : errorIn(packet);
      if (error !== null && RETRYABLE.test(error)) retry(error);
      else this.end(error, packet?.answers ?? []);
    };
    socket.onReady = () => {
      const datagram = socket.receive();
      if (typeof datagram === 'string') retry('ECONNREFUSED');
      const packet =
        datagram instanceof Object ? decodeOrNull(() => decode(Buffer.from(datagram.bytes))) : null;
      if (packet?.id !== id) return;
      if (((packet.flags ?? 0) & TRUNCATED_RESPONSE) === 0) onResponse(packet);
      else this.cleanups.push(queryOverTcp(here, { address, port }, query, onResponse));
    };
    socket.connect({ address, port });
    socket.send(encode(query));
  }

  private end(error: string | null, answers: readonly Answer[]): void {
    this.abandon();
    this.owner.handles.delete(this);
    this.owner.enter(() => this.done(error, answers));
  }
}

/** Returns the c-ares error for a response, or null for success. */
function errorIn(packet: Packet): string | null {
  const { rcode = 'NOERROR' } = packet as { readonly rcode?: string };
  return rcode === 'NOERROR' ? null : (ERRORS[rcode] ?? 'EBADRESP');
}

/**
 * Repeats a query over TCP, which allows long responses. `done` receives null if there is no response. Returns a
 * function that closes the connection.
 */
function queryOverTcp(
  machine: Kernel,
  server: Endpoint,
  query: Packet,
  done: (answer: Packet | null) => void,
): () => void {
  const socket = machine.network.connect(server);
  if (typeof socket === 'string') {
    machine.at(machine.now, () => done(null));
    return () => {};
  }
  let received = Buffer.alloc(0);
  socket.onReady = (readiness) => {
    if (readiness === 'connected') socket.write(streamEncode(query));
    for (;;) {
      const bytes = socket.read(65_536);
      if (bytes === 'EAGAIN') return;
      if (typeof bytes === 'string') {
        done(null);
        return;
      }
      received = Buffer.concat([received, bytes]);
      if (received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
        done(decodeOrNull(() => streamDecode(received)));
        return;
      }
    }
  };
  return () => socket.reset();
}

/** Returns the decoded packet, or null if it is malformed. */
function decodeOrNull(decodePacket: () => Packet): Packet | null {
  try {
    return decodePacket();
  } catch {
    return null;
  }
}
