import { INVARIANT_EVENT } from '../../../../checkers/any-run/promises.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { Recording } from '../run/recording.ts';
import { LineReader } from './line-reader.ts';
import type { Message } from './messages.ts';

/** Records the messages of programs in the test's history and ledger. */
export interface MessageRecorder {
  message(program: object, host: string, message: Message): void;
  /** Parses a line written by the program named `name`. Returns null if the line is ignored or a duplicate. */
  read(program: object, name: string, line: string): Message | null;
  /** Parses a line and records its message. */
  line(program: object, name: string, host: string, line: string): void;
  /** Discards the parser state of a program that has ended. The program may be started again. */
  end(program: object): void;
}

/** Creates a `MessageRecorder`. It pairs completions with invocations by host and operation ID. */
export function messageRecorder(recording: Recording, ledger: Ledger): MessageRecorder {
  const operations = new Map<string, number>();
  const readers = new Map<object, LineReader>();
  let readerCount = 0;
  return {
    message(program, host, message) {
      // A real program reports only the first evaluation of an invariant, so assume that it keeps evaluating it.
      if ('f' in message && message.f === INVARIANT_EVENT) ledger.lastFault.onHiddenVerification();
      if ('f' in message) recording.note(host, message);
      else if ('assertion' in message) ledger.addAssertion(host, message);
      else if ('raised' in message)
        ledger.raise(message.error, message.source, host, `${host}/${message.raised}`);
      else if ('withdrawn' in message) ledger.withdraw(`${host}/${message.withdrawn}`);
      else if ('blindSpot' in message) ledger.addBlindSpot(message.name, message.blindSpot);
      else if ('unanswered' in message) ledger.addUnanswered(message.unanswered, message.why);
      else if ('asked' in message)
        operations.set(`${host}/${message.operation}`, recording.begin(program, host, message.asked));
      else recording.end(operations.get(`${host}/${message.operation}`)!, message.ended);
    },
    read(program, name, line) {
      const reader = readers.get(program) ?? new LineReader(name, `lines/${++readerCount}`);
      readers.set(program, reader);
      return reader.read(line);
    },
    line(program, name, host, line) {
      const message = this.read(program, name, line);
      if (message !== null) this.message(program, host, message);
    },
    end: (program) => void readers.delete(program),
  };
}
