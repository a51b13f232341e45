// A stub for gdb's remote serial protocol (GDB manual, appendix E).
import type { Process, Thread } from '../../kernel/kernel.ts';
import type { Tracee } from '../../trace/tracee.ts';
import { AddressSpace } from '../address-space.ts';
import { registersForDebugger } from '../debugger-registers.ts';
import { firstEntry } from '../libraries.ts';
import type { Connection } from './connection.ts';
import { DOCUMENTS, hex } from './documents.ts';
import { FS_BASE, registerPacket } from './register-packet.ts';
import { type Reason, RunControl } from './run-control.ts';

/** The features reported to gdb. `multiprocess` is left out on purpose: with it, gdb would look up the virtual PID in the real /proc. */
const FEATURES = [
  ...['PacketSize=4000', 'QStartNoAckMode+', 'swbreak+', 'hwbreak+', 'vContSupported+'],
  ...Object.keys(DOCUMENTS).map((name) => `qXfer:${name}:read+`),
].join(';');

const [OK, ERROR, UNSUPPORTED] = ['OK', 'E01', ''];
const [SIGINT, SIGTRAP] = [2, 5];

/** gdb's numbers of the fatal signals whose numbers differ from Linux's. */
const GDB_SIGNALS: Readonly<Record<number, number>> = { 7: 10, 10: 30, 12: 31, 29: 23, 30: 32, 31: 12 };
const signalText = (signal: number) => hex(GDB_SIGNALS[signal] ?? signal).padStart(2, '0');

const parseHex = (text: string | undefined) => Number.parseInt(text ?? '', 16);
const hexEncodeText = (text: string) => Buffer.from(text).toString('hex');

/** A connection of gdb to one process. gdb can read everything and write nothing, so the run stays the same. */
export class GdbSession {
  readonly process: Process;
  isOver = false;
  private readonly connection: Connection;
  private readonly memory: AddressSpace;
  private readonly control: RunControl;
  private readonly now: () => string;
  /** The thread whose registers gdb reads. */
  private selected: Thread;
  /** The response to `?`. */
  private lastStop: string;

  /** `now` formats the virtual time. */
  constructor(connection: Connection, process: Process, now: () => string) {
    this.connection = connection;
    this.process = process;
    this.now = now;
    this.selected = [...process.threads][0]!;
    this.lastStop = `T00thread:${hex(this.selected.id)};`;
    this.memory = new AddressSpace(this.selected.tracee.tid);
    this.control = new RunControl(this.memory, {
      onResume: (tracee) => {
        if (connection.isInterrupted()) this.stop(this.threadOf(tracee), SIGINT);
      },
      onStop: (tracee, reason) => this.stop(this.threadOf(tracee), SIGTRAP, reasonText(reason)),
      onExec: () =>
        this.end(0, 'The process has executed another program; replay with a later --at to debug it.'),
    });
    for (const { tracee } of process.threads) tracee.control = this.control;
  }

  /** Answers requests until gdb resumes the process or leaves. */
  serve(): void {
    while (!this.isOver) {
      const packet = this.connection.receive();
      if (packet?.startsWith('vCont;')) {
        this.resume(packet.split(';').slice(1));
        return;
      }
      // Killing the process would change the run, so gdb detaches instead.
      const isLeaving = packet === null || /^(D|k|vKill)/.test(packet);
      this.connection.send(isLeaving ? OK : this.answer(packet));
      if (packet === 'QStartNoAckMode') this.connection.acknowledges = false;
      if (isLeaving) this.detach();
    }
  }

  /** Reports a stop, and waits until gdb resumes. */
  stop(thread: Thread, signal: number, details = ''): void {
    this.selected = thread;
    this.lastStop = `T${signalText(signal)}${details}thread:${hex(thread.id)};`;
    this.connection.send(this.lastStop);
    this.serve();
  }

  /** Prints a line in gdb's console. The process must be running. */
  print(line: string): void {
    this.connection.send(`O${hexEncodeText(`${line}\n`)}`);
  }

  /** Reports the end of the process, with its wait status. */
  end(status: number, note: string): void {
    const signal = status & 0x7f;
    const exitPacket = signal === 0 ? `W${hex(status >> 8).padStart(2, '0')}` : `X${signalText(signal)}`;
    this.print(note);
    this.connection.send(exitPacket);
    this.detach();
  }

  private detach(): void {
    this.isOver = true;
    this.control.watchpoints.clear();
    for (const { tracee } of this.process.threads) {
      tracee.control = null;
      this.control.watchpoints.load(tracee);
    }
    this.memory.close();
    this.connection.close();
  }

  /**
   * Handles `vCont`. Each action is `c` (continue) or `s` (step), optionally followed by a thread, as in `s:65`. A signal in an
   * action is ignored.
   */
  private resume(actions: readonly string[]): void {
    const threads = actions.map((action) => this.threadById(action.split(':')[1])?.tracee ?? null);
    const step = actions.findIndex((action) => /^s/i.test(action));
    const stepped = step < 0 ? null : (threads[step] ?? this.selected.tracee);
    this.control.resume(stepped, actions.length === 1 ? threads[0]! : null);
  }

  private answer(packet: string): string {
    const { memory, selected } = this;
    const [, name = '', rest = ''] = /^([qQv]\w+|.)[:,;]?(.*)$/s.exec(packet) ?? [];
    const args = rest.split(/[:,;]/);
    switch (name) {
      case 'qSupported':
        return FEATURES;
      case 'QStartNoAckMode':
        return OK;
      case 'vCont':
        return 'vCont;c;C;s;S';
      case 'qAttached':
        return '1';
      case '?':
        return this.lastStop;
      case 'qC':
        return `QC${hex(selected.id)}`;
      case 'H':
        if (rest[0] === 'g') this.selected = this.threadById(rest.slice(1)) ?? selected;
        return OK;
      case 'T':
        return this.threadById(rest) === undefined ? ERROR : OK;
      case 'g':
        return registerPacket(
          registersForDebugger(selected.tracee, memory, memory.regions()),
          selected.tracee.vectorRegisters,
        );
      case 'm':
        return (
          memory.read(parseHex(args[0]), Math.min(parseHex(args[1]) || 0, 1 << 16)).toString('hex') || ERROR
        );
      case 'M':
      case 'G':
      case 'P':
        return ERROR;
      case 'Z':
      case 'z':
        return this.setPoint(name === 'Z', args) ?? UNSUPPORTED;
      case 'qXfer':
        return this.transfer(args);
      case 'qGetTLSAddr':
        return this.threadLocal(args);
      case 'qRcmd':
        return hexEncodeText(
          rest === hexEncodeText('time') ? `${this.now()}\n` : 'monitor time: print the virtual time\n',
        );
      default:
        return UNSUPPORTED;
    }
  }

  /**
   * Inserts or removes a breakpoint or watchpoint. Read watchpoints are not supported, because x86-64 has none; gdb then uses
   * `awatch` for `rwatch`.
   */
  private setPoint(inserts: boolean, [type, at, length]: readonly string[]): string | undefined {
    const { control } = this;
    const address = parseHex(at);
    if (type === '0' || type === '1') {
      if (!inserts) control.breakpoints.delete(address);
      else if (control.canBreakAt(address)) control.breakpoints.add(address);
      else return ERROR;
      return OK;
    }
    if (type !== '2' && type !== '4') return undefined;
    const watchpoint = {
      kind: type === '2' ? 'watch' : 'awatch',
      address,
      length: parseHex(length),
    } as const;
    if (inserts) return control.watchpoints.add(watchpoint, this.selected.tracee) ? OK : ERROR;
    control.watchpoints.remove(watchpoint);
    return OK;
  }

  private transfer([object = '', action, , offset, length]: readonly string[]): string {
    if (action !== 'read' || !Object.hasOwn(DOCUMENTS, object)) return UNSUPPORTED;
    const bytes = Buffer.from(DOCUMENTS[object]!(this.selected, this.memory));
    const end = parseHex(offset) + parseHex(length);
    return `${end < bytes.length ? 'm' : 'l'}${bytes.toString('latin1', parseHex(offset), end)}`;
  }

  /** The address of a thread-local variable of the executable, which is module 1 in glibc's dynamic thread vector. */
  private threadLocal([id, offset, module]: readonly string[]): string {
    const { memory } = this;
    const thread = this.threadById(id);
    if (thread === undefined || parseHex(module) !== firstEntry(memory)) return ERROR;
    const vector = memory.word(thread.tracee.readRegisters().get(FS_BASE) + 8);
    const block = memory.word(vector + 16);
    return block === 0 ? ERROR : hex(block + parseHex(offset));
  }

  /** Finds a thread by its hexadecimal ID. Returns undefined for 0 (any thread) and -1 (all threads). */
  private threadById(text: string | undefined): Thread | undefined {
    const id = parseHex(text);
    return [...this.process.threads].find((thread) => thread.id === id);
  }

  private threadOf(tracee: Tracee): Thread {
    return [...this.process.threads].find((thread) => thread.tracee === tracee)!;
  }
}

function reasonText(reason: Reason): string {
  if (reason === 'step') return '';
  return reason === 'breakpoint' ? 'swbreak:;' : `${reason.kind}:${hex(reason.address)};`;
}
