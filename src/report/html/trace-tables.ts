import { formatTime } from '../../../checkers/history/describe.ts';
import type { Fault } from '../../core/faults/fault.ts';
import type { Endpoint, Happening } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Down } from '../browser/format/header.ts';
import { emptyTable, FATE, LEVEL, STEP } from '../browser/format/tables.ts';
import { happeningText } from '../happening-line.ts';
import { cut } from '../layout.ts';
import { messageName, withStatement } from '../message-name.ts';
import { plainLogText } from './log-text.ts';
import { Names } from './names.ts';
import type { Texts } from './texts.ts';
import { traceEventText, valueText } from './wording.ts';

/** The maximum length of the description of a disk call, which is enough to recognize its data. */
const MAX_DISK_CALL_LENGTH = 160;

/** The size of a collection in a node's memory. */
export interface Size {
  readonly node: number;
  readonly field: string;
  readonly time: Nanos;
  readonly size: number;
}

/** Converts the trace of a simulated run into the tables of a page. */
export class TraceTables {
  /** In `from` and `to`, an endpoint is a node's number, or `-1 - p` for client process p. */
  readonly messages = emptyTable('message');
  readonly steps = emptyTable('step');
  readonly changes = emptyTable('change');
  /** The `text` column has indexes into `logTexts`, because only the entries that a page keeps are interned. */
  readonly logs = emptyTable('log');
  readonly logTexts: string[] = [];
  readonly messageKinds = new Names();
  readonly fields = new Names();
  readonly downs: Down[] = [];
  /** Changes in the sizes of the collections that nodes hold. */
  readonly sizes: Size[] = [];
  private readonly nodes: Names;
  private readonly texts: Texts;
  /** Nodes whose process is not running, and since when. */
  private readonly downSince = new Map<number, Pick<Down, 'begin' | 'why'>>();

  /** The offset of each node's wall clock, ns. */
  private readonly clockOffsets = new Map<string, number>();
  /** Whether the trace records process starts. Without them, the length of a downtime is unknown. */
  knowsStarts = false;
  /** Whether a traced program has changed a file. */
  hasTracedDisks = false;

  constructor(nodes: Names, texts: Texts) {
    this.nodes = nodes;
    this.texts = texts;
  }

  readonly onHappening = (happening: Happening): void => {
    const { time } = happening;
    const { texts } = this;
    switch (happening.what) {
      case 'sent':
        this.send(time, happening);
        break;
      case 'received':
        this.receive(time, happening);
        break;
      case 'timer':
        this.step(time, STEP.timer, happening.node, texts.number(happening.name));
        break;
      case 'disk':
        this.hasTracedDisks ||= happening.isTraced === true;
        this.step(time, STEP.disk, happening.node, texts.number(diskCall(happening)));
        break;
      case 'synced': {
        const { node, tag, error } = happening;
        const what = error === undefined ? tag : `${tag} failed: ${error}`;
        this.step(time, STEP.synced, node, texts.number(what));
        break;
      }
      case 'lost':
        this.log(time, LEVEL.lost, happening.node, happeningText(happening));
        break;
      case 'started':
        this.recordStart(time, happening.node);
        this.log(time, LEVEL.start, happening.node, happeningText(happening));
        break;
      case 'killed':
        this.recordEnd(time, happening.node, 'killed');
        this.log(time, LEVEL.stop, happening.node, happeningText(happening));
        break;
      case 'stopped':
        this.recordEnd(time, happening.node, 'stopped');
        this.log(time, LEVEL.stop, happening.node, happeningText(happening));
        break;
      case 'crashed': {
        const { node, error, at, stack } = happening;
        this.recordEnd(time, node, 'crashed');
        const where = at === null ? '' : ` at ${at}`;
        this.log(time, LEVEL.crash, node, [`${error}${where}`, ...stack].join('\n'));
        break;
      }
      case 'trace':
        this.log(time, LEVEL.trace, happening.node, traceEventText(happening.event));
        break;
      case 'console': {
        const { node, level, text } = happening;
        this.log(time, level === 'warn' || level === 'error' ? LEVEL[level] : LEVEL.log, node, text);
        break;
      }
      case 'state':
        this.change(time, happening.node, happening.changed);
        for (const [field, size] of Object.entries(happening.sizes ?? {}))
          this.sizes.push({ node: this.nodes.number(happening.node), field, time, size });
        break;
      case 'fault':
        // The history has the faults. Only their effect on clocks is recorded here, as part of the nodes' state.
        this.applyClockFault(time, happening.fault);
        break;
      case 'healed':
        for (const node of this.clockOffsets.keys())
          this.applyClockFault(time, { kind: 'clock/reset', node });
        break;
    }
  };

  private send(time: Nanos, { from, to, arrives, content }: Extract<Happening, { what: 'sent' }>): void {
    const { messages } = this;
    messages.sent.push(time);
    messages.took.push(arrives === null ? 0 : arrives - time + 1);
    messages.from.push(this.endpointNumber(from));
    messages.to.push(this.endpointNumber(to));
    messages.kind.push(this.messageKinds.number(messageName(content)));
    messages.text.push(this.texts.json(withStatement(content)));
    messages.fate.push(arrives === null ? FATE.lost : FATE.unmet);
  }

  private receive(time: Nanos, { message, to }: Extract<Happening, { what: 'received' }>): void {
    const { messages } = this;
    messages.fate[message - 1] = FATE.received;
    // Use the actual time of receipt, because a paused process receives a message later than it arrived.
    messages.took[message - 1] = time - messages.sent[message - 1]! + 1;
    if (typeof to === 'string') this.step(time, STEP.message, to, message);
  }

  private change(time: Nanos, node: string, changed: Readonly<Record<string, unknown>>): void {
    const { changes, steps } = this;
    if (steps.time.at(-1) !== time) this.step(time, STEP.resumed, node, 0);
    for (const [name, value] of Object.entries(changed)) {
      changes.step.push(steps.time.length - 1);
      changes.node.push(this.nodes.number(node) + 1);
      changes.field.push(this.fields.number(name));
      changes.text.push(this.texts.number(valueText(value)));
    }
  }

  private applyClockFault(time: Nanos, fault: Fault): void {
    const { clockOffsets: clocks } = this;
    if (!fault.kind.startsWith('clock/') || !('node' in fault)) return;
    const before = clocks.get(fault.node) ?? 0;
    const by = 'by' in fault ? before + fault.by : fault.kind === 'clock/reset' ? 0 : before;
    const drift = fault.kind === 'clock/drift' ? `, drifts ${fault.ppm} ppm` : '';
    const strobe = fault.kind === 'clock/strobe' ? ' and back, repeatedly' : '';
    clocks.set(fault.node, fault.kind === 'clock/strobe' ? before : by);
    const offset = `${by < 0 ? '−' : '+'}${formatTime(Math.abs(by))}`;
    this.change(time, fault.node, {
      clock: by === 0 && drift === '' ? '±0' : `${offset}${strobe}${drift}`,
    });
  }

  private log(time: Nanos, level: number, node: string | undefined, output: string): void {
    const { logs } = this;
    const text = plainLogText(output);
    if (text === '') return;
    logs.time.push(time);
    logs.level.push(level);
    logs.node.push(this.referenceTo(node));
    logs.text.push(this.logTexts.push(text) - 1);
    this.step(time, STEP.log, node, logs.time.length);
  }

  private step(time: Nanos, kind: number, node: string | undefined, ref: number): void {
    const { steps } = this;
    steps.time.push(time);
    steps.kind.push(kind);
    steps.node.push(this.referenceTo(node));
    steps.ref.push(ref);
  }

  private recordStart(time: Nanos, name: string): void {
    this.knowsStarts = true;
    const node = this.nodes.number(name);
    const since = this.downSince.get(node);
    if (since !== undefined) this.downs.push({ node, ...since, end: time });
    this.downSince.delete(node);
  }

  private recordEnd(time: Nanos, node: string | undefined, why: Down['why']): void {
    if (node !== undefined) this.downSince.set(this.nodes.number(node), { begin: time, why });
  }

  /** All downtimes, including those still open at the end of the run. Empty if the trace has no process starts. */
  downsUntil(end: Nanos): Down[] {
    if (!this.knowsStarts) return [];
    return [...this.downs, ...[...this.downSince].map(([node, since]) => ({ node, ...since, end }))];
  }

  private referenceTo(node: string | undefined): number {
    return node === undefined ? 0 : this.nodes.number(node) + 1;
  }

  private endpointNumber(end: Endpoint): number {
    return typeof end === 'number' ? -1 - end : this.nodes.number(end);
  }
}

function diskCall({ call, file, data, error }: Extract<Happening, { what: 'disk' }>): string {
  const more = data === undefined ? '' : call === 'rename' ? ` to ${data}` : `: ${data}`;
  const what = cut(`${call} ${file}${more}`, MAX_DISK_CALL_LENGTH);
  return error === undefined ? what : `${what} failed: ${error}`;
}
