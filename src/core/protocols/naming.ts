/**
 * Names the messages of one protocol by their first bytes, without any state. Each method returns undefined for other messages. Every run
 * loads these, so they import no decoder and no library.
 */
export interface Naming {
  /** Names a request that is not SQL, without its credentials. */
  request?(head: Buffer): string | undefined;
  /** The SQL statement in a request. */
  statement?(head: Buffer): string | undefined;
  /** Names the response to an SQL statement. */
  sqlResponse?(head: Buffer): string | undefined;
  /** The first words of a message of a text protocol, whose first line is `line`. */
  words?(line: string, text: string): string | undefined;
}
