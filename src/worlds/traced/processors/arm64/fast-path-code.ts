import { assemble, verbatim } from '../../../local/clock/arm64/assemble.ts';
import { INSTRUCTION_BYTES } from '../../../local/clock/arm64/encodings.ts';
import { isControl, isMovable } from '../../../local/clock/arm64/moving.ts';
import { type Code, type FastPathPatcher, type FastPathScope, STUB_AREA_BYTES } from '../processor.ts';
import { ANSWERED, ANSWERED_FOR_FILES, answerListing } from './answer-code.ts';
import { INSTRUCTIONS } from './instructions.ts';
import { REGISTERS } from './layout.ts';

/** A system call instruction in a program. */
interface PatchPoint {
  readonly at: number;
  /** The preceding instruction, which the jump to the stub replaces. Null if it cannot be relocated, in which case the jump replaces the system call. */
  readonly before: number | null;
}

/** How many instructions to search backwards for the one that sets the call number. */
const MAX_LOOKBACK = 32;

/** The maximum distance of a jump, in bytes. */
const MAX_JUMP = 2 ** 27 - STUB_AREA_BYTES;

/** The call number at a patch point: a constant, 'any' for a generic wrapper such as syscall(2), or null if it cannot be determined. */
function callNumberAt(code: Buffer, call: number): number | 'any' | null {
  const first = Math.max(0, call - MAX_LOOKBACK * INSTRUCTION_BYTES);
  for (let at = call - INSTRUCTION_BYTES; at >= first; at -= INSTRUCTION_BYTES) {
    const bits = code.readUInt32LE(at);
    if (isControl(bits) || (bits & 0b11111) !== REGISTERS.nextCall) continue;
    const isNumber = (bits & 0x7fe00000) === 0x52800000; // movz
    return isNumber ? (bits >>> 5) & 0xffff : 'any';
  }
  return null;
}

function pointsIn(program: Code, coversFiles: boolean): PatchPoint[] {
  const code = program.bytes;
  const answered = new Set<number | 'any' | null>([
    'any',
    ...ANSWERED,
    ...(coversFiles ? ANSWERED_FOR_FILES : []),
  ]);
  const points: PatchPoint[] = [];
  for (let at = code.indexOf(INSTRUCTIONS.call); at >= 0; at = code.indexOf(INSTRUCTIONS.call, at + 1)) {
    if (at % INSTRUCTION_BYTES !== 0 || !answered.has(callNumberAt(code, at))) continue;
    if (!program.canReplace(at, INSTRUCTION_BYTES)) continue;
    const previous = at - INSTRUCTION_BYTES;
    const before = code.readUInt32LE(previous);
    const canMove = isMovable(before) && program.canReplace(previous, INSTRUCTION_BYTES);
    points.push({ at, before: canMove ? before : null });
  }
  return points;
}

/**
 * The stub for one patch point. If the fast path cannot answer, the stub returns to the original instruction when possible, because libc
 * uses that address for thread cancellation and unwinding.
 */
export const pointListing = (before: number | null) => `
  ${before === null ? '' : verbatim(before)}
  stp x16, x30, [sp, #-32]!         // Go keeps a frame pointer just below the stack
  bl answer
  cbz x16, unanswered
  ldp x16, x30, [sp], #32
  b behind
unanswered:
  ldp x16, x30, [sp], #32
  ${before === null ? 'svc #0\n b behind' : 'b call'}
`;

/** The calls of `trivial-calls.ts` always stop on arm64. */
export function fastPathPatcher(program: Code, scope: FastPathScope): FastPathPatcher | null {
  const coversFiles = scope !== 'sockets';
  const points = pointsIn(program, coversFiles);
  return points.length === 0 ? null : patcherOf(points, assemble(answerListing(coversFiles)).code);
}

const patcherOf =
  (points: readonly PatchPoint[], answer: Uint8Array): FastPathPatcher =>
  (distance) => {
    const code = [...answer];
    const jumps = new Map<number, Uint8Array>();
    for (const { at, before } of points.filter((point) => Math.abs(point.at - distance) < MAX_JUMP)) {
      const call = at - distance - code.length;
      const labels = { answer: -code.length, call, behind: call + INSTRUCTION_BYTES };
      const stub = assemble(pointListing(before), labels).code;
      if (code.length + stub.length > STUB_AREA_BYTES) break;
      code.push(...stub);
      const back = before === null ? 0 : INSTRUCTION_BYTES;
      jumps.set(at - back, assemble('b own', { own: back - call }).code);
    }
    return jumps.size === 0 ? null : { code: Uint8Array.from(code), jumps };
  };
