import type { NodeId } from '../../../core/faults/fault.ts';
import { counted } from '../../../core/text/counts.ts';
import { readablePart } from '../../../core/text/readable-part.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Simulation } from '../simulation.ts';
import { isErrorResponse } from './error-responses.ts';
import { type MachineEvent, observeMachine } from './machine-events.ts';

/** The maximum number of hints per run. */
const MAX_HINTS = 3;

/** The maximum number of characters of a request that a hint shows. */
const MAX_REQUEST_LENGTH = 60;

/** Which part of a file is unsynced: its contents or its directory entry. */
type Unsynced = 'data' | 'name';

interface Request {
  readonly id: unknown;
  readonly content: unknown;
  /** The files that were changed for this request and not synced since. */
  files?: Map<string, Unsynced>;
}

interface EarlyResponse {
  readonly request: Request;
  readonly time: Nanos;
  readonly unsynced: Unsynced;
}

/**
 * Finds responses that a host sent before syncing the changes that it had made for the request. A change is attributed to the
 * request that the host read last. Many programs leave logs and caches unsynced on purpose, so a response becomes a hint only when a
 * fault loses data in the unsynced file.
 */
export class EarlyResponses {
  private readonly host: NodeId;
  private readonly onHint: (file: string, hint: string) => void;
  private readonly syncsAll: boolean;
  private currentRequest: Request | undefined;
  /** Requests with unsynced changes and without a response. */
  private readonly open = new Map<unknown, Request>();
  /** The latest early response for each file. */
  private readonly early = new Map<string, EarlyResponse>();

  /** With `syncsAll`, a sync covers all files, as an actor's sync does. */
  constructor(host: NodeId, onHint: (file: string, hint: string) => void, syncsAll = false) {
    this.syncsAll = syncsAll;
    this.host = host;
    this.onHint = onHint;
  }

  observe(event: MachineEvent, now: Nanos): void {
    switch (event.call) {
      case 'request':
        this.currentRequest = { id: event.id, content: event.content };
        break;
      case 'response':
        this.respond(event.id, event.content, now);
        break;
      case 'write':
      case 'truncate':
        this.change(event.file, 'data');
        break;
      case 'create':
        this.change(event.file, 'name');
        break;
      case 'rename':
        this.rename(event.file, event.to);
        break;
      case 'synced':
        if (!event.failed) this.sync(event.file);
        break;
      case 'lost':
        this.lose(event.file);
        break;
    }
  }

  private change(file: string, unsynced: Unsynced): void {
    const { currentRequest: latest } = this;
    if (latest === undefined) return;
    latest.files ??= new Map();
    if (latest.files.get(file) !== 'data') latest.files.set(file, unsynced);
    this.open.set(latest.id, latest);
  }

  private rename(from: string, to: string): void {
    const unsynced = this.currentRequest?.files?.get(from) ?? 'name';
    this.currentRequest?.files?.delete(from);
    this.change(to, unsynced);
    const early = this.early.get(from);
    if (early !== undefined) this.early.set(to, early);
    this.early.delete(from);
  }

  /** Handles a sync of one file. It also makes all directory entries durable, as on most file systems. */
  private sync(synced: string): void {
    if (this.open.size === 0 && this.early.size === 0) return;
    const isCovered = (file: string, unsynced: Unsynced) =>
      this.syncsAll || file === synced || unsynced === 'name';
    for (const [id, { files }] of this.open) {
      for (const [file, unsynced] of files!) if (isCovered(file, unsynced)) files!.delete(file);
      if (files!.size === 0) this.open.delete(id);
    }
    for (const [file, { unsynced }] of this.early) if (isCovered(file, unsynced)) this.early.delete(file);
  }

  private respond(id: unknown, content: unknown, time: Nanos): void {
    if (this.currentRequest?.id === id) this.currentRequest = undefined;
    const request = this.open.get(id);
    if (request === undefined) return;
    this.open.delete(id);
    // An error response does not acknowledge a write, so it need not wait for a sync.
    if (isErrorResponse(content)) return;
    for (const [file, unsynced] of request.files!) this.early.set(file, { request, time, unsynced });
  }

  private lose(file: string): void {
    const early = this.early.get(file);
    if (early === undefined) return;
    this.early.delete(file);
    const what = early.unsynced === 'data' ? `its write to ${file}` : `the name of ${file}`;
    const response = `${this.host} responded to ${requestText(early.request.content)} at ${(early.time / SECOND).toFixed(3)} s`;
    this.onHint(file, `hint: ${response} before ${what} was synced, and later lost changes of that file`);
  }
}

/** The hints of each simulation that collects them, by host and file. */
const hintsBySimulation = new WeakMap<Simulation, Map<string, string>>();

/** Collects hints about early responses from now on. This does not change the run. */
export function watchResponses(sim: Simulation): void {
  const hints = new Map<string, string>();
  hintsBySimulation.set(sim, hints);
  sim.machines.watch((machine) => {
    const onHint = (file: string, hint: string) => {
      const key = `${machine.id}/${file}`;
      if (hints.size < MAX_HINTS && !hints.has(key)) hints.set(key, hint);
    };
    const responses = new EarlyResponses(machine.id, onHint, sim.indexOf.has(machine.id));
    return observeMachine(machine, (event) => responses.observe(event, sim.now));
  });
}

export function durabilityHints(sim: Simulation): string[] {
  return [...(hintsBySimulation.get(sim)?.values() ?? [])];
}

/** Summarizes a request: an actor's query as JSON, the request line of HTTP, or else the start of its text. Binary data is not quoted. */
function requestText(content: unknown): string {
  if (!ArrayBuffer.isView(content)) return shortened(JSON.stringify(content, withoutBigInts) ?? 'a request');
  const { buffer, byteOffset, byteLength } = content;
  const head = Buffer.from(buffer, byteOffset, Math.min(byteLength, 4 * MAX_REQUEST_LENGTH));
  const words = /^([A-Z]+ [!-~]+) HTTP\//.exec(head.toString('latin1'))?.[1] ?? readablePart(head);
  if (words === null) return `a binary message of ${counted(byteLength, 'byte')}`;
  return words.trim() === '' ? 'a request' : `"${shortened(words.replace(/\s+/g, ' ').trim())}"`;
}

function withoutBigInts(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}

function shortened(text: string): string {
  return text.length > MAX_REQUEST_LENGTH ? `${text.slice(0, MAX_REQUEST_LENGTH)}...` : text;
}
