/** The sequence number and response of a client's latest performed request. */
export interface Session<A> {
  readonly sequence: number;
  readonly answer: A;
}

/**
 * The deduplication table (Ongaro 2014, §6.3). It is part of the replicated state, because a retry may reach another
 * leader. A client has one request in flight at a time, so only its latest response must be kept. Sessions never
 * expire.
 */
export type Sessions<A> = Map<string, Session<A>>;

/**
 * Performs a request once, and returns the saved response for a retry. Returns null if the client has since sent a
 * newer request.
 */
export function performOnce<A>(
  sessions: Sessions<A>,
  client: string,
  sequence: number,
  perform: () => A,
): A | null {
  const session = sessions.get(client);
  if (session !== undefined && sequence <= session.sequence)
    return sequence === session.sequence ? session.answer : null;
  const answer = perform();
  sessions.set(client, { sequence, answer });
  return answer;
}
