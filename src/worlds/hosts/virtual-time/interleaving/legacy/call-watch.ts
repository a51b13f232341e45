import type { ObservedCall } from '../../../../../../checkers/serial/outcome.ts';
import { isSafeMethod } from '../../../../../core/protocols/http/reader.ts';
import { COM_STMT_PREPARE } from '../../../../../core/protocols/mysql/naming.ts';
import { requestName, sqlOf } from '../../../../../core/protocols/naming-registry.ts';
import { messagesIn } from '../../../../../core/protocols/postgres/naming.ts';
import type { LegacyLogin } from '../../../../../core/world/interleaving.ts';
import { filePattern } from '../../../../../core/world/sites.ts';
import { disturbCall } from '../../../../sim/faults/call-faults.ts';
import type { Simulation } from '../../../../sim/simulation.ts';
import type { StreamSocket } from '../../../../sim/sockets/stream-socket.ts';
import type { Direction, FileCall, Release } from '../../../../sim/traffic.ts';
import { Logins } from './logins.ts';

/** A call that a program is about to make. */
export interface PendingCall extends Pick<ObservedCall, 'from' | 'to' | 'text' | 'effect' | 'isShared'> {
  /** The connection, if it is not a call to the disk. */
  readonly channel: object | undefined;
  /** The simulated Node.js process that makes it. */
  readonly owner: object | null;
  readonly isHttp: boolean;
  /** Delays the call. Returns undefined if the program is blocked in it. */
  hold(): Release | undefined;
  fail(): void;
  loseResponse(): void;
}

/** The text of a message that only prepares a statement. */
const PREPARATION = 'PREPARE';

const MAX_TEXT = 300;
const MAX_SQL = 8_192;

const SQL_WRITE =
  /^(?!select|show|set|begin|start|commit|end|rollback|savepoint|release|deallocate|discard|reset|with|$)|^with\b.*\b(insert|update|delete)\b/i;
const REDIS_READ =
  /^([HM]?GET(ALL)?|HMGET|H?EXISTS|P?TTL|TYPE|[HSZ]?SCAN|KEYS|[LZX](REV)?RANGE\w*|[HLX]LEN|[SZ]CARD|SM?ISMEMBER|SMEMBERS|Z(SCORE|RANK|COUNT)|LINDEX|WATCH|PING|INFO|SELECT|AUTH|HELLO|CLIENT)\b/;

/** Reports the calls that programs make to other programs and to their disks, whether they are simulated or traced. */
export class CallWatch {
  onCall: ((call: PendingCall) => void) | undefined;
  /** Called before a client uses a database. If it returns a promise, the client's data is delayed until that resolves. */
  beforeUse: ((login: LegacyLogin, client: StreamSocket) => Promise<void> | undefined) | undefined;
  /** The hosts that were called in an unknown protocol. */
  readonly unknownPeers = new Set<string>();
  readonly logins = new Logins();
  private readonly sim: Simulation;

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  /** Watches a connection. A call is the client's first write after it has connected or received data. */
  watch(client: StreamSocket, server: StreamSocket): void {
    const { sim } = this;
    const [from, to] = [client.host.name, server.host.name];
    const [request, response] = [client.directions[0]!, client.directions[1]!];
    const hold = nestedHolds(request);
    const protocolOf = this.logins.watch(client, server, (login) => {
      const ready = this.beforeUse?.(login, client);
      if (ready === undefined) return;
      const release = hold();
      void ready.then(() => sim.at(sim.now, () => release(true)));
    });
    const statements = new Statements();
    let awaitsResponse = false;
    let isKnown = false;
    const onWrite = ({ buffer, byteOffset, byteLength }: Uint8Array) => {
      const bytes = Buffer.from(buffer, byteOffset, byteLength);
      const protocol = protocolOf(bytes);
      const sql = protocol === 'redis' ? undefined : statements.textOf(bytes);
      const name = sql ?? requestName(bytes);
      const isHttp = sql === undefined && protocol === undefined && name !== undefined;
      // Redis clients pipeline, so each write that begins with a command is a call.
      if (awaitsResponse && !(protocol === 'redis' && name !== undefined)) return;
      // The messages of a login, such as a request for TLS, are not calls. Neither is the preparation of a statement.
      if (name === undefined ? protocol !== undefined || bytes.length === 8 : name === PREPARATION) return;
      awaitsResponse = true;
      this.watchFiles(from);
      isKnown ||= protocol !== undefined || isHttp || /^(EHLO|HELO) /.test(bytes.toString('latin1', 0, 5));
      if (!isKnown) this.unknownPeers.add(to);
      const isRead = isHttp ? isSafeMethod(name.split(' ')[0]!) : REDIS_READ.test(name ?? '');
      const effect = sql === undefined ? (isRead ? 'none' : 'write') : statements.effectOf(sql);
      this.onCall?.({
        ...{ from, to, effect, isHttp, channel: client, owner: client.owner },
        text:
          name?.slice(0, MAX_TEXT) ??
          /^[A-Z]{4}\b[ -~]{0,60}/.exec(bytes.toString('latin1', 0, 70))?.[0] ??
          'data',
        ...(protocol === 'redis' && { isShared: true }),
        hold,
        fail() {
          hold();
          sim.at(sim.now, () => request.resetBothEnds());
        },
        loseResponse: () => disturbCall(sim, [from, to], { request, response }, 'lost-response'),
      });
    };
    client.addTap({ onWrite, onReceive: () => void (awaitsResponse = false) });
  }

  /** Also reports the changes that the programs of a host make to its files, except to logs and unless it runs a database. */
  watchFiles(host: string): void {
    this.sim.machines.get(host)!.traffic.fileGate ??= (call: FileCall) => {
      if (/\.log$|\/logs?\//.test(call.file) || this.logins.servers.has(host)) return false;
      let isHeld = false;
      this.onCall?.({
        ...{ from: host, to: 'disk', isHttp: false, channel: undefined, owner: call.owner },
        text: `${call.name} ${filePattern(call.file)}`,
        effect: call.name.includes('sync') ? 'none' : 'write',
        hold() {
          isHeld = call.resume !== undefined;
          return call.resume && ((sends) => sends && call.resume!());
        },
        fail: call.fail,
        loseResponse: call.fail,
      });
      return isHeld;
    };
  }
}

/** Returns a function that holds a direction. The data is sent once all holds have been released. */
function nestedHolds(direction: Direction): () => Release {
  let holds = 0;
  return () => {
    holds++;
    const release = direction.hold();
    return (sends) => {
      if (--holds === 0 || !sends) release(sends);
    };
  };
}

/** Tracks the prepared statements and the transaction of an SQL connection. */
class Statements {
  private readonly prepared = new Map<string, string>();
  private transaction: 'none' | 'open' | 'written' = 'none';

  textOf(bytes: Buffer): string | undefined {
    // Leave out the quotes and the long lists of columns that ORMs generate.
    const sql = sqlOf(bytes, MAX_SQL)
      ?.replace(/["`](\w+)["`]/g, '$1')
      .replace(/\b(select) (?:(?!\b(?:select|from)\b).){30,}? (from)\b/gi, '$1 … $2');
    if (sql === undefined) return undefined;
    const executed = /^EXECUTE ?(.*)/.exec(sql)?.[1];
    if (executed !== undefined) return this.prepared.get(executed) ?? sql;
    const types = [...messagesIn(bytes)].map(({ type }) => type).join('');
    const isMysql = types === '' && bytes[4] === COM_STMT_PREPARE;
    // MySQL numbers the statements of a connection from 1.
    if (isMysql) this.prepared.set(String(this.prepared.size + 1), sql);
    else if (types.startsWith('P')) this.prepared.set(bytes.toString('utf8', 5, bytes.indexOf(0, 5)), sql);
    return isMysql || (types.startsWith('P') && !types.includes('B')) ? PREPARATION : sql;
  }

  effectOf(text: string): ObservedCall['effect'] {
    const sql = text.replace(/^(\s|\(|\/\*.*?\*\/|--|;)*/, '');
    const before = this.transaction;
    if (/^(begin|start transaction)/i.test(sql)) this.transaction = 'open';
    else if (/^(commit|end|rollback(?! to))/i.test(sql)) {
      this.transaction = 'none';
      return before === 'written' && !/^rollback/i.test(sql) ? 'write' : 'none';
    }
    if (!SQL_WRITE.test(sql)) return 'none';
    if (before === 'none') return 'write';
    this.transaction = 'written';
    return 'uncommitted';
  }
}
