import { ConnectionError, ID_STEP } from '../contents.ts';

/** The rows of one statement, as text. */
export type Rows = (string | null)[][];

/** A connection of Momus that has logged in. */
export interface Session {
  /** Runs statements in one round trip, and returns the rows of each statement that is a query. */
  query(statements: readonly string[]): Promise<Rows[]>;
  close(): void;
}

/** The server has rejected a statement or a login. */
export class ServerError extends ConnectionError {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** A reader tries at most this many passwords for each user. */
export const MAX_PASSWORDS = 12;

const MAX_ATTEMPTS = 3;

/** Keeps a session open, and logs in again after an error, such as the loss of the connection in a restart. */
export class Sessions<S extends Session> {
  private readonly logIn: () => Promise<S>;
  private session: S | undefined;

  constructor(logIn: () => Promise<S>) {
    this.logIn = logIn;
  }

  /** Runs `work`, and repeats it in a new session if it fails. Closing a session ends its transaction. */
  async use<T>(work: (session: S) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      this.session ??= await this.logIn();
      try {
        return await work(this.session);
      } catch (error) {
        this.session.close();
        this.session = undefined;
        if (!(error instanceof ConnectionError) || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }
}

/** The number of IDs that `varyIds` skips in a sequence that has `room` IDs left. It leaves at least half of them to the application. */
export function idsToSkip(variant: number, index: number, room: bigint): bigint {
  const counts = [variant * (index + 1) * ID_STEP, variant * ID_STEP, variant * 10].map(BigInt);
  return counts.find((count) => 2n * count <= room) ?? 0n;
}
