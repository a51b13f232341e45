import type { Untyped } from '../../../../node/realm/internals.ts';
import type { CallerListener, Context, Origin, Response, TrackedRealm, Write } from './tracker-types.ts';

/**
 * Finds the code that makes each call of a Node.js program. Returns a function that returns the stack of the current caller.
 *
 * Drivers send from callbacks, where the stack is gone, so each asynchronous resource keeps the frames that led to it. That alone would
 * blame one request for the statement of another that was queued behind it. So frames count only while their promises are pending.
 *
 * Traced programs evaluate the source text of this function, so it cannot refer to this module.
 */
export function trackCallers(
  { hooks, Socket, Error: RealmError }: TrackedRealm,
  listener: CallerListener,
): () => string {
  const DRIVER =
    /\/node_modules\/(pg|pg-\w+|postgres|mysql2?|mariadb|mongodb|mongoose|kareem|mquery|(io)?redis|iovalkey|@redis|standard-as-callback|kysely|knex|tarn|generic-pool|objection|sequelize(-pool)?|@sequelize|retry-as-promised|typeorm|drizzle-orm|@mikro-orm|[@.]prisma|slonik|bluebird|undici|axios|follow-redirects|got|node-fetch|nodemailer|graceful-fs|fs-extra|@opentelemetry|tslib)\//;
  const LONG_LIVED = /^(TCP|TCPSERVER|PIPE|PIPESERVER|TLS|UDP|SIGNAL)(WRAP)?$|^HTTP/;
  const MAX_PIPELINE = 100;
  const MAX_FRAMES = 40;
  /** The sockets on which a response may belong to an earlier write. */
  const pipelining = new WeakSet<object>();
  const contexts = new WeakMap<object, Context>();
  const promises = new Map<number, Context>();
  /** The origin of each socket's last write or of its creation, and the writes that await a response. */
  const senders = new WeakMap<object, Origin | undefined>();
  const unanswered = new Map<object, Write[]>();
  /** The origins of the current callback, so that the promises of one line share theirs. */
  const recent = new Map<string, Origin>();
  let receiving: { readonly context: Context | undefined; readonly response: Response } | undefined;
  let lastId = 0;
  /** In the simulator, Momus itself runs during a write, and its promises are not the program's. */
  let isWriting = false;

  /** The frames outside of Node.js and of drivers. */
  const capture = (): Pick<Origin, 'sites' | 'isRelease'> => {
    const { prepareStackTrace, stackTraceLimit } = RealmError;
    let all: NodeJS.CallSite[] = [];
    RealmError.stackTraceLimit = 100;
    RealmError.prepareStackTrace = (_, sites) => {
      all = sites.filter((site) => /^(file:|\/)/.test(site.getFileName() ?? ''));
      return '';
    };
    void new RealmError().stack;
    Object.assign(RealmError, { prepareStackTrace, stackTraceLimit });
    const sites = all.filter((site) => !DRIVER.test(site.getFileName()!));
    const isRelease = all.some(
      (site) => !sites.includes(site) && /release/i.test(site.getFunctionName() ?? ''),
    );
    return { sites, isRelease };
  };

  const functionOf = (site: Untyped) =>
    `${site?.getFileName()}:${site?.getEnclosingLineNumber()}:${site?.getEnclosingColumnNumber()}`;

  /** After an `await`, V8 knows only the callers that await too. The function's earlier stack has all of them. */
  const withCallers = (sites: Origin['sites'], earlier: Origin | undefined): Origin['sites'] => {
    const running = sites.filter((site: Untyped) => !site.isAsync());
    const isResumed = running.length > 0 && functionOf(running.at(-1)) === functionOf(earlier?.sites[0]);
    return isResumed ? [...running, ...earlier!.sites.slice(1, MAX_FRAMES)] : sites;
  };

  const currentContext = (): Context | undefined => {
    const { sites: own, isRelease } = capture();
    const inherited = receiving ? receiving.context : contexts.get(hooks.executionAsyncResource());
    if (own.length === 0) return isRelease ? undefined : inherited;
    const outer = inherited?.response ? undefined : inherited?.origin;
    const sites = withCallers(own, outer);
    const key = `${isRelease} ${sites.map((site) => `${site.getFileName()}:${site.getLineNumber()}`)}`;
    const isAwaiting = (sites[0] as Untyped).isAsync();
    // The line that has called a driver is more precise than the `await` that waits for it.
    if (outer?.key === key || (isAwaiting && !isRelease && outer && isCaller({ origin: outer })))
      return inherited;
    const isInProject = sites.some((site) => !site.getFileName()!.includes('/node_modules/'));
    const parent = isInProject ? undefined : outer?.isInProject ? outer : outer?.parent;
    if (!recent.has(key))
      recent.set(key, { sites, key, isInProject, isAwaiting, isRelease, parent, created: 0, pending: 0 });
    return { origin: recent.get(key)! };
  };

  const isCaller = ({ origin, response }: Context): boolean =>
    !origin.isRelease &&
    !response?.hasSettled &&
    (origin.pending > 0 || (response === undefined && (origin.isAwaiting || origin.created === 0)));

  const currentCaller = (context = currentContext()) =>
    context && isCaller(context) ? context.origin : undefined;

  const stackOf = (origin: Origin | undefined): string => {
    if (origin === undefined) return '';
    const all = [...origin.sites, ...(origin.parent?.pending ? origin.parent.sites : [])];
    try {
      // The program's own formatter applies the source maps of code that it has compiled in memory.
      return String(
        RealmError.prepareStackTrace?.(new RealmError(), all) ?? `Error\n    at ${all.join('\n    at ')}`,
      );
    } catch {
      return '';
    }
  };

  const correct = (write: Write, origin: Origin | undefined): void => {
    write.origin = origin;
    listener.correct(write.id, stackOf(origin));
  };

  const onSettled = (id: number): void => {
    const context = promises.get(id);
    if (receiving !== undefined && !isWriting) {
      const { response } = receiving;
      response.hasSettled = true;
      for (const write of response.writes.splice(0)) correct(write, undefined);
      if (context && !context.response && !capture().isRelease) response.receivers.add(context.origin);
    }
    if (context === undefined) return;
    promises.delete(id);
    if (--context.origin.pending === 0 && !context.origin.isAwaiting)
      for (const write of [...unanswered.values()].flat())
        if (write.origin === context.origin) correct(write, undefined);
  };

  const init = (id: number, type: string, _: number, resource: object): void => {
    const context = LONG_LIVED.test(type) || (isWriting && type === 'PROMISE') ? undefined : currentContext();
    if (context === undefined) return void contexts.delete(resource);
    contexts.set(resource, context);
    if (type !== 'PROMISE') return;
    promises.set(id, context);
    context.origin.created++;
    context.origin.pending++;
  };
  hooks.createHook({ init, before: () => recent.clear(), promiseResolve: onSettled }).enable();

  const wrap = (name: string, around: (socket: object, proceed: () => unknown) => unknown): void => {
    const original = Socket.prototype[name];
    Socket.prototype[name] = function (this: object, ...args: unknown[]) {
      return around(this, () => original.apply(this, args));
    };
  };
  wrap('connect', (socket, proceed) => {
    senders.set(socket, currentContext()?.origin);
    return proceed();
  });
  wrap('_writeGeneric', (socket, proceed) => {
    // Standard output is a socket too, a server's responses are no calls, and a connecting socket writes later.
    const { fd, server, connecting } = socket as Untyped;
    if (fd === 1 || fd === 2 || server || connecting) return proceed();
    const context = currentContext();
    const write = { id: ++lastId, origin: currentCaller(context) };
    senders.set(socket, write.origin);
    unanswered.set(socket, [...(unanswered.get(socket) ?? []).slice(-MAX_PIPELINE), write]);
    context?.response?.writes.push(write);
    listener.begin(write.id, stackOf(write.origin));
    isWriting = true;
    try {
      return proceed();
    } finally {
      isWriting = false;
      listener.end(write.id);
    }
  });
  wrap('push', (socket, proceed) => {
    const [previous, origin, writes = []] = [receiving, senders.get(socket), unanswered.get(socket)];
    const response: Response = { hasSettled: false, writes: [], receivers: new Set() };
    unanswered.delete(socket);
    receiving = { context: origin && { origin, response }, response };
    recent.clear();
    try {
      return proceed();
    } finally {
      receiving = previous;
      // A statement that has waited for a connection has lost its stack, but its result goes to the line that made it.
      const isAlone = writes.length === 1 && writes[0]!.origin === undefined && !pipelining.has(socket);
      if (isAlone && response.receivers.size === 1) correct(writes[0]!, [...response.receivers][0]);
      if (writes.length > 1) pipelining.add(socket);
    }
  });
  wrap('destroy', (socket, proceed) => {
    unanswered.delete(socket);
    return proceed();
  });
  return () => stackOf(currentCaller());
}
