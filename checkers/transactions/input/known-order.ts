/** Whether transaction `a` is known to have written `key` before transaction `b`. */
export type KnownOrder = (key: number, a: number, b: number) => boolean;
