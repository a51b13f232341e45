/** Begins the error of each operation that a client program failed to complete. Such an error says nothing about the servers. */
export const CLIENT_PROGRAM = 'the client program';

export function isClientProgramError(error: string | undefined): boolean {
  return error?.startsWith(`${CLIENT_PROGRAM} `) ?? false;
}

/** The error of the operations that were open when Momus restarted their client program. */
export const CLIENT_RESTARTED = 'client-restarted';

export function isCausedByClientProgram(error: string | undefined): boolean {
  return error === CLIENT_RESTARTED || isClientProgramError(error);
}

/** Begins the error of a client whose program has never stated the result of a function. The function's name follows. */
export const VALUE_OMITTED = `${CLIENT_PROGRAM} omitted the field "value" from every response to `;

/** Like `VALUE_OMITTED`, for a result that cannot be null and was omitted at least once. */
export const RESULT_OMITTED = `${CLIENT_PROGRAM} omitted the field "value" from a response to `;
