/** Exception that unwinds the code of a process that has ended. */
export class ProcessEndedError extends Error {
  constructor() {
    super('this process has ended');
  }
}
