import { CLIENT_PROGRAM } from '../../../../histories/client-program-errors.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { lineReader, MAX_LINE, TOO_LONG } from '../../../core/text/line-reader.ts';
import type { Completion } from '../../../core/world/client.ts';
import { ClientProgramError } from '../../../core/world/client-program.ts';
import { lastLines } from '../crash-cause.ts';
import { unexpectedExit } from '../unexpected-exit.ts';
import type { Launch, LaunchedProgram, ProgramToLaunch } from './launch.ts';
import type { Protocol, Request } from './protocol.ts';

/** How much of the standard error is kept, in characters, and how much of it a message quotes. */
const MAX_LOG = 50_000;
const QUOTED = { lines: 8, characters: 300 };

export interface DriverOptions extends ProgramToLaunch {
  readonly launch: Launch;
  readonly protocol: Protocol;
  readonly isShared: boolean;
  readonly nodes: readonly string[];
  onResponse(): void;
  /** Called if the process exits by itself. */
  onExit(error: string): void;
  onProtocolError(error: ClientProgramError): void;
}

/** One process of a client program. It matches each response to its operation. */
export class Driver {
  /** Why the process no longer runs, as the error of an operation. */
  ending: string | undefined;
  private readonly options: DriverOptions;
  private readonly program: LaunchedProgram;
  /** By ID. An operation stays here after its timeout, so that its late response completes no other operation. */
  private readonly pending = new Map<number, { request: Request; complete(completion: Completion): void }>();
  private readonly closed: number[] = [];
  private lastId = 0;
  private log = '';

  constructor(options: DriverOptions) {
    const { launch, command, env } = options;
    const read = lineReader((line) => this.onLine(line));
    this.options = options;
    this.program = launch(
      { command, env },
      {
        onOutput: (stream, text) => {
          if (stream === 'stdout') read(text);
          else this.log = (this.log + text).slice(-MAX_LOG);
        },
        onExit: (code) => this.onExit(code),
      },
    );
  }

  /** The end of its standard error, as further lines of a message. */
  get lastOutput(): string {
    const lines = lastLines(this.log, QUOTED.lines).map(quoted);
    return lines.length === 0 ? '' : `\nIts last output on standard error:${lines.join('')}`;
  }

  perform(operation: Request): Promise<Completion> {
    const id = ++this.lastId;
    const request = { id, type: 'invoke', ...operation, closed: this.closed.splice(0) };
    return new Promise((resolve) => {
      this.pending.set(id, { request, complete: resolve });
      this.program.write(this.options.protocol.format(request));
    });
  }

  /** A shared process learns of a closed client with its next operation. Any other process is killed. */
  release(client: number): void {
    if (this.options.isShared) this.closed.push(client);
    else this.end('closed');
  }

  /** Kills the process. Its pending operations are indeterminate. */
  end(error: string): void {
    if (this.ending !== undefined) return;
    this.ending = error;
    this.program.kill();
    for (const { complete } of this.pending.values()) complete({ type: 'info', error });
    this.pending.clear();
  }

  private onLine(text: string): void {
    if (this.ending !== undefined) return;
    const line = text.trim();
    const problem =
      text.length > MAX_LINE ? `that is ${TOO_LONG}; end each response with a newline` : this.complete(line);
    if (problem === undefined) return;
    this.options.onProtocolError(
      new ClientProgramError(`wrote a line ${problem}:${quoted(line)}${this.lastOutput}`),
    );
    this.end('closed');
  }

  /** Completes the operation of a response, or returns the problem with it. */
  private complete(line: string): string | undefined {
    if (line === '') return undefined;
    const { isShared, nodes, protocol, onResponse } = this.options;
    const response = protocol.parse(line, nodes);
    if (typeof response === 'string') return response;
    if (isShared && response.id === undefined)
      return 'without the "id" of its operation, which a shared program must repeat';
    const { id = this.lastId, completion } = response;
    const pending = this.pending.get(id);
    if (pending === undefined) return 'that belongs to no pending operation; respond once to each operation';
    const problem = protocol.validate(response, pending.request);
    if (problem !== undefined) return problem;
    this.pending.delete(id);
    onResponse();
    pending.complete(completion);
    return undefined;
  }

  private onExit(code: number): void {
    if (this.ending !== undefined) return;
    const { error } = unexpectedExit({ process: 'client', code, signal: null }, this.log);
    this.end(`${CLIENT_PROGRAM} exited with code ${code}: ${error}`);
    this.options.onExit(this.ending!);
  }
}

function quoted(line: string): string {
  const isLong = line.length > QUOTED.characters;
  return `\n  ${printable(line.slice(0, QUOTED.characters))}${isLong ? '...' : ''}`;
}
