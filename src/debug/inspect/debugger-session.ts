import { Session } from 'node:inspector';
import type { WebSocket } from 'ws';
import { inSeconds } from '../../core/world/nanos.ts';
import type { FirstStop } from './first-stop.ts';
import { KnownScripts, NON_USER_SCRIPTS } from './known-scripts.ts';
import { INSPECTED_RUN, type InspectedRun, type Position } from './messages.ts';

// biome-ignore lint/suspicious/noExplicitAny: each protocol method has its own parameters
type Parameters = any;

/** A Chrome DevTools Protocol message: a request from the debugger, or a notification from the run. */
interface Message {
  readonly id?: number;
  readonly method: string;
  readonly params?: Parameters;
}

/** The first stop (the automatic pause in the user's code after a debugger attaches) is never in code under this path. */
const PACKAGES = '/node_modules/';

/**
 * Requests that are acknowledged but ignored. Worker requests are ignored because the only workers belong to Momus.
 * Blackboxing of non-default contexts is ignored because Chrome mistakes the simulated programs' contexts for extensions.
 */
const IGNORED = /^(NodeWorker\.|Debugger\.setBlackboxExecutionContexts$)/;

/** Requests that end a pause. */
const RESUMING = /^Debugger\.(resume|step|continue|restartFrame)/;

/** Pause reasons that mean a step or the first stop, as opposed to an event in the program. */
const STEPS = /^(other|step|ambiguous|Break on start)$/;

/** Ids of breakpoints at the start of a file. VS Code sets these to read a file's source map before the file runs, then resumes. */
const AT_FILE_START = /^\d+:0:0:/;

/** Delay before a pause is shown in the console, in ms. Editors resume from some pauses automatically. */
const SHOW_DELAY = 50;

/** A proxy between one debugger and the run's thread. Most messages pass through unchanged. */
export class DebuggerSession {
  private readonly socket: WebSocket;
  private readonly firstStop: FirstStop;
  private readonly run = new Session();
  private readonly scripts = new KnownScripts();
  private hasBreakpoints = false;
  /** Patterns of URLs whose code the user wants to skip. */
  private skipPatterns: readonly string[] = [];
  private isPaused = false;
  /** Whether the current pause was hidden from the debugger, so that its `resumed` event must be hidden too. */
  private isSilent = false;
  private showTimer: NodeJS.Timeout | undefined;

  constructor(socket: WebSocket, firstStop: FirstStop) {
    this.socket = socket;
    this.firstStop = firstStop;
    this.run.connectToMainThread();
    this.run.on('inspectorNotification', (message: Message) => this.onNotification(message));
    socket.on('message', (text) => this.receive(JSON.parse(text.toString())));
    socket.on('close', () => this.close());
  }

  private close(): void {
    this.leavePause();
    // Otherwise the run would stay paused.
    this.run.post('Debugger.disable');
    this.run.disconnect();
  }

  private receive({ id, method, params }: Message): void {
    if (IGNORED.test(method)) {
      this.send({ id, result: {} });
      return;
    }
    if (method === 'Debugger.setBlackboxPatterns') {
      this.skipPatterns = params.patterns;
      this.updateBlackbox();
      this.send({ id, result: {} });
      return;
    }
    if (method.startsWith('Debugger.setBreakpoint')) this.hasBreakpoints = true;
    // V8 forgets the request for the first stop whenever it pauses for another reason. Stepping instead of resuming makes it pause again.
    const mustStep = this.isPaused && this.firstStop.isAwaited && method === 'Debugger.resume';
    if (RESUMING.test(method)) this.leavePause();
    this.run.post(mustStep ? 'Debugger.stepInto' : method, params, (error, result) => {
      if (error === null) this.send({ id, result: result ?? {} });
      else this.send({ id, error: errorOf(error) });
      if (method === 'Debugger.enable') this.updateBlackbox();
      if (method === 'Runtime.runIfWaitingForDebugger')
        this.firstStop.begin(this.hasBreakpoints, () => this.updateBlackbox());
    });
  }

  private onNotification(message: Message): void {
    const { method, params } = message;
    if (method === 'Debugger.scriptParsed') {
      // Remove the context data, or Chrome would skip the scripts of non-default contexts.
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
      // With a single frame, resume instead: stepping through V8's own realm setup would take thousands of steps.
      this.resumeSilently(callFrames.length === 1 ? 'Debugger.resume' : 'Debugger.stepInto');
      return;
    }
    this.call<Position>('paused', (position) => {
      const isEditorPause =
        reason === 'instrumentation' ||
        (hitBreakpoints.length > 0 && hitBreakpoints.every((id: string) => AT_FILE_START.test(id)));
      const isFirst = this.firstStop.isAwaited && !isEditorPause;
      if (isFirst && !this.firstStop.reach(position)) {
        this.call('resumed');
        this.resumeSilently('Debugger.resume');
        return;
      }
      if (isFirst) this.updateBlackbox();
      if (!this.firstStop.isAwaited) this.call('stopSoon', () => {}, false);
      this.isPaused = true;
      this.showTimer = setTimeout(() => this.show(position), SHOW_DELAY);
      const filtered = {
        ...params,
        ...(isFirst && isStep && { reason: 'other' }),
        callFrames: this.scripts.withoutMomus(callFrames),
        ...(asyncStackTrace && { asyncStackTrace: this.scripts.withoutMomusFrames(asyncStackTrace) }),
      };
      this.send({ method: 'Debugger.paused', params: filtered });
    });
  }

  private leavePause(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    clearTimeout(this.showTimer);
    this.call('resumed');
  }

  /** Continues to the next user function without notifying the debugger. */
  private resumeSilently(how: 'Debugger.resume' | 'Debugger.stepInto'): void {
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
    this.run.post('Runtime.evaluate', { expression, returnByValue: true, silent: true }, (_, response) =>
      done((response as Parameters)?.result?.value),
    );
  }

  /** Blackboxes non-user code and the user's own skip patterns, so that steps pass over them. */
  private updateBlackbox(): void {
    const packages = this.firstStop.isAwaited ? [PACKAGES] : [];
    this.run.post('Debugger.setBlackboxPatterns', {
      patterns: [...NON_USER_SCRIPTS, ...this.skipPatterns, ...packages],
    });
  }

  private send(message: object): void {
    this.socket.send(JSON.stringify(message));
  }
}

/** Parses a protocol error from Node's message, such as `Inspector error -32601: 'Network.enable' wasn't found`. */
function errorOf({ message }: Error): { readonly code: number; readonly message: string } {
  const [, code = -32_000, text = message] = /^Inspector error (-\d+): (.*)$/s.exec(message) ?? [];
  return { code: Number(code), message: text };
}
