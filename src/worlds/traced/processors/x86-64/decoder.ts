import { createRequire } from 'node:module';
import type * as Iced from 'iced-x86';
import type { Decoded, Decoder } from '../processor.ts';

/** iced-x86 copies its input into WebAssembly memory, so it gets this many bytes at a time. */
const WINDOW_BYTES = 1 << 14;
const MAX_INSTRUCTION_BYTES = 15;

/** The start of glibc's `_start`, in hex: `xor ebp, ebp`, and later the instruction that passes `main` in rdi, followed by a call. */
const PASSES_MAIN = /^(?:f30f1efa)?31ed(?:..)*?(488d3d|48c7c7|bf)(?=.{8}(?:ff15|e8|67e8))/;

/** The library is loaded on first use. Its objects must be freed explicitly, so all decoders share one window and one instruction. */
let shared: { readonly iced: typeof Iced; readonly instruction: Iced.Instruction } | undefined;
let window: { readonly owner: object; readonly start: number; readonly decoder: Iced.Decoder } | undefined;

function load(): NonNullable<typeof shared> {
  const iced: typeof Iced = createRequire(import.meta.url)('iced-x86');
  return { iced, instruction: new iced.Instruction() };
}

/** Decodes x86-64 code with iced-x86. */
export class X86Decoder implements Decoder {
  private readonly code: Buffer;
  /** Identifies this decoder's window without keeping its code in memory. */
  private readonly identity = {};
  /** The offset at which the window's decoder stands. */
  private next = -1;

  constructor(code: Buffer) {
    this.code = code;
  }

  decode(at: number): Decoded | null {
    shared ??= load();
    const { iced, instruction } = shared;
    this.seek(iced, at).decodeOut(instruction);
    const { length, flowControl } = instruction;
    this.next = at + length;
    const target = () => Number(BigInt.asIntN(64, instruction.nearBranchTarget));
    switch (flowControl) {
      case iced.FlowControl.UnconditionalBranch:
        return { length, flow: 'end', target: target() };
      case iced.FlowControl.ConditionalBranch:
        return { length, flow: 'next', target: target() };
      case iced.FlowControl.IndirectBranch:
        return { length, flow: 'indirect' };
      case iced.FlowControl.Call:
        return instruction.isCallNear ? { length, flow: 'call', target: target() } : { length, flow: 'call' };
      case iced.FlowControl.IndirectCall:
        return { length, flow: 'call' };
      case iced.FlowControl.Return:
      // Linkers pad with `int3`.
      case iced.FlowControl.Interrupt:
        return { length, flow: 'end' };
      case iced.FlowControl.Exception:
        return instruction.isInvalid ? null : { length, flow: 'end' };
      default:
        return instruction.isIpRelMemoryOperand
          ? { length, flow: 'next', constant: Number(instruction.ipRelMemoryAddress) }
          : { length, flow: 'next' };
    }
  }

  farBranches(): number[] {
    const { code } = this;
    const pairs: number[] = [];
    for (let at = 0; at + 5 <= code.length; at++) {
      const opcode = code[at]!;
      const isConditional = (opcode & 0xf0) === 0x80 && code[at - 1] === 0x0f;
      if (opcode !== 0xe8 && opcode !== 0xe9 && !isConditional) continue;
      const target = at + 5 + code.readInt32LE(at + 1);
      if (target >= 0 && target < code.length) pairs.push(isConditional ? at - 1 : at, target);
    }
    return pairs;
  }

  mainOf(entryPoint: number, positionOf: (address: number) => number): number {
    const match = PASSES_MAIN.exec(this.code.toString('hex', entryPoint, entryPoint + 64));
    if (match === null) return -1;
    const at = entryPoint + match[0].length / 2;
    const operand = this.code.readInt32LE(at);
    return match[1] === '488d3d' ? at + 4 + operand : positionOf(operand);
  }

  private seek(iced: typeof Iced, at: number): Iced.Decoder {
    const start = at - (at % WINDOW_BYTES);
    if (window?.owner !== this.identity || window.start !== start) {
      window?.decoder.free();
      const bytes = this.code.subarray(start, start + WINDOW_BYTES + MAX_INSTRUCTION_BYTES);
      window = { owner: this.identity, start, decoder: new iced.Decoder(64, bytes, 0) };
      this.next = -1;
    }
    if (at !== this.next) {
      window.decoder.position = at - start;
      window.decoder.ip = BigInt(at);
    }
    return window.decoder;
  }
}
