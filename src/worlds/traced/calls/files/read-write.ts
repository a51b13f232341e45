import { SignalDescription } from '../../descriptors/signals.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import type { Answers } from '../handler.ts';
import { readSignals } from '../processes/signals.ts';
import { readFrom, writeTo } from './bytes.ts';
import { writeFile } from './file-writes.ts';
import { inOnePiece, type Piece, pieces } from './pieces.ts';

/** The arguments of `readv` and `writev`. */
const inPieces = (thread: Thread): Piece[] => pieces(thread, thread.argument(1), thread.int(2));

export const READ_CALLS: Answers = {
  read(thread) {
    const { description } = thread;
    if (description === undefined) return PASS_THROUGH;
    if (description instanceof SignalDescription) return readSignals(thread, description);
    return readFrom(thread, description, inOnePiece(thread));
  },
  readv(thread) {
    const { description } = thread;
    if (description === undefined) return PASS_THROUGH;
    return readFrom(thread, description, inPieces(thread));
  },
  write(thread) {
    const { description } = thread;
    if (description === undefined) return writeFile(thread, inOnePiece(thread), { at: null });
    thread.process.stretch.use(thread.int(0));
    return writeTo(thread, description, inOnePiece(thread));
  },
  writev(thread) {
    const { description } = thread;
    const from = inPieces(thread);
    return description === undefined
      ? writeFile(thread, from, { at: null })
      : writeTo(thread, description, from);
  },
  preadv2(thread) {
    const { description } = thread;
    if (description === undefined) return PASS_THROUGH;
    const HERE = -1;
    if (thread.long(3) !== HERE) return ERRNO.ESPIPE;
    return readFrom(thread, description, inPieces(thread));
  },
};
