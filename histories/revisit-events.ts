/** The event with which the `linux` world reports a `Revisit`. */
export const REVISIT = 'file/revisit';

/** After a power loss, a program turned to a file that had been written before. It read the file, missed it, or only wrote it. */
export interface Revisit {
  readonly file: string;
  readonly access: 'read' | 'missing' | 'write';
}
