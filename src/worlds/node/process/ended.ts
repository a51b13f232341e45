/** Exception that unwinds the code of a process that has ended. */
export class Ended extends Error {
  constructor() {
    super('this process has ended');
  }
}
