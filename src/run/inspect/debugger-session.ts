import { Session } from 'node:inspector';
import type { WebSocket } from 'ws';
import { inSeconds } from '../../core/world/nanos.ts';
import type { FirstStop } from './first-stop.ts';
import { KnownScripts, NOT_OF_USER } from './known-scripts.ts';
import { INSPECTED_RUN, type InspectedRun, type Position } from './messages.ts';

// biome-ignore lint/suspicious/noExplicitAny: each method of the protocol has others
type Parameters = any;

/** A message of the Chrome DevTools Protocol: a request of the debugger, or news of the run. */
interface Message {
  readonly id?: number;
  readonly method: string;
  readonly params?: Parameters;
}

/** Code at which a run doesn't stop first. */
const PACKAGES = '/node_modules/';

/**
 * Requests that have no effect: about threads, of which the process of a run has only Momus's own, and to pass over contexts that aren't the first,
 * which Chrome takes for extensions.
 */
const IGNORED = /^(NodeWorker\.|Debugger\.setBlackboxExecutionContexts$)/;

/** Requests that end a pause. */
const GOES_ON = /^Debugger\.(resume|step|continue|restartFrame)/;

/** Reasons of pauses that are no event of the program, but a step or the first stop. */
const STEPS = /^(other|step|ambiguous|Break on start)$/;

/** Numbers of breakpoints at the beginning of a file. VS Code sets them itself, to learn of the file before it runs, and goes on. */
const AT_BEGINNING = /^\d+:0:0:/;

/** How long a pause lasts before it is shown, ms. Editors go on by themselves from some. */
const SHOWN_AFTER = 50;

/** Connection of one debugger to the thread of a run. Most messages pass as they are. */
export class DebuggerSession {
  private readonly socket: WebSocket;
  private readonly firstStop: FirstStop;
  private readonly run = new Session();
  private readonly scripts = new KnownScripts();
  private hasBreakpoints = false;
  /** Patterns of URLs whose code the user wants to skip. */
  private skipped: readonly string[] = [];
  private isPaused = false;
  /** Whether the debugger got no message of the pause, and gets none of its end. */
  private isSilent = false;
  private showing: NodeJS.Timeout | undefined;

  constructor(socket: WebSocket, firstStop: FirstStop) {
    this.socket = socket;
    this.firstStop = firstStop;
    this.run.connectToMainThread();
    this.run.on('inspectorNotification', (message: Message) => this.pass(message));
    socket.on('message', (text) => this.receive(JSON.parse(text.toString())));
    socket.on('close', () => this.close());
  }

  private close(): void {
    this.leavePause();
    // Without it the run would stay paused.
    this.run.post('Debugger.disable');
    this.run.disconnect();
  }

  private receive({ id, method, params }: Message): void {
    if (IGNORED.test(method)) {
      this.send({ id, result: {} });
      return;
    }
    if (method === 'Debugger.setBlackboxPatterns') {
      this.skipped = params.patterns;
      this.skip();
      this.send({ id, result: {} });
      return;
    }
    if (method.startsWith('Debugger.setBreakpoint')) this.hasBreakpoints = true;
    // The pause has made V8 forget that the run is to stop soon.
    const isToStop = this.isPaused && this.firstStop.isAwaited && method === 'Debugger.resume';
    if (GOES_ON.test(method)) this.leavePause();
    this.run.post(isToStop ? 'Debugger.stepInto' : method, params, (error, result) => {
      if (error === null) this.send({ id, result: result ?? {} });
      else this.send({ id, error: errorOf(error) });
      if (method === 'Debugger.enable') this.skip();
      if (method === 'Runtime.runIfWaitingForDebugger')
        this.firstStop.begin(this.hasBreakpoints, () => this.skip());
    });
  }

  private pass(message: Message): void {
    const { method, params } = message;
    if (method === 'Debugger.scriptParsed') {
      // Chrome would pass over scripts of other contexts than the first.
      const { executionContextAuxData: _, ...script } = params;
      if (this.scripts.add(script)) this.send({ method, params: script });
    } else if (method === 'Debugger.resumed' && this.isSilent) this.isSilent = false;
    else if (method === 'Debugger.paused') this.pause(params);
    else if (method === 'Runtime.executionContextCreated' && params.context.auxData?.isDefault)
      this.send({ method, params: { context: { ...params.context, name: 'Momus' } } });
    else this.send(message);
  }

  private pause(params: Parameters): void {
    const { callFrames, asyncStackTrace, hitBreakpoints = [], reason } = params;
    const isStep = hitBreakpoints.length === 0 && STEPS.test(reason);
    if (isStep && !this.scripts.isReached(callFrames[0])) {
      // Thousands of steps would lead through what V8 itself runs when it makes a realm.
      this.goOnSilently(callFrames.length === 1 ? 'Debugger.resume' : 'Debugger.stepInto');
      return;
    }
    this.call<Position>('paused', (position) => {
      const isOfEditor =
        reason === 'instrumentation' ||
        (hitBreakpoints.length > 0 && hitBreakpoints.every((id: string) => AT_BEGINNING.test(id)));
      const isFirst = this.firstStop.isAwaited && !isOfEditor;
      if (isFirst && !this.firstStop.reach(position)) {
        this.call('resumed');
        this.goOnSilently('Debugger.resume');
        return;
      }
      if (isFirst) this.skip();
      if (!this.firstStop.isAwaited) this.call('stopSoon', () => {}, false);
      this.isPaused = true;
      this.showing = setTimeout(() => this.show(position), SHOWN_AFTER);
      const shown = {
        ...params,
        ...(isFirst && isStep && { reason: 'other' }),
        callFrames: this.scripts.withoutMomus(callFrames),
        ...(asyncStackTrace && { asyncStackTrace: this.scripts.withoutMomusIn(asyncStackTrace) }),
      };
      this.send({ method: 'Debugger.paused', params: shown });
    });
  }

  private leavePause(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    clearTimeout(this.showing);
    this.call('resumed');
  }

  /** Has the run go on to the next function of the user's. */
  private goOnSilently(how: 'Debugger.resume' | 'Debugger.stepInto'): void {
    this.isSilent = true;
    this.call('stopSoon', () => {}, true);
    this.run.post(how);
  }

  /** Shows in the debugger's console where and when the run has paused. */
  private show({ host, time }: Position): void {
    const args = [{ type: 'string', value: `${host ?? 'the run'} at ${inSeconds(time)}` }];
    const params = { type: 'info', args, executionContextId: 1, timestamp: Date.now() };
    this.send({ method: 'Runtime.consoleAPICalled', params });
  }

  /** Calls a function of the run's thread, which may be paused. */
  private call<T>(name: keyof InspectedRun, done: (result: T) => void = () => {}, argument?: unknown): void {
    const expression = `globalThis[Symbol.for('${INSPECTED_RUN}')].${name}(${argument ?? ''})`;
    this.run.post('Runtime.evaluate', { expression, returnByValue: true, silent: true }, (_, answer) =>
      done((answer as Parameters)?.result?.value),
    );
  }

  /** Has steps pass over what isn't the user's code, or what they want to skip. */
  private skip(): void {
    const packages = this.firstStop.isAwaited ? [PACKAGES] : [];
    this.run.post('Debugger.setBlackboxPatterns', {
      patterns: [...NOT_OF_USER, ...this.skipped, ...packages],
    });
  }

  private send(message: object): void {
    this.socket.send(JSON.stringify(message));
  }
}

/** An error of the protocol, which Node gives as `Inspector error -32601: 'Network.enable' wasn't found`. */
function errorOf({ message }: Error): { readonly code: number; readonly message: string } {
  const [, code = -32_000, text = message] = /^Inspector error (-\d+): (.*)$/s.exec(message) ?? [];
  return { code: Number(code), message: text };
}
