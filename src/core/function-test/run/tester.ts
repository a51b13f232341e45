/** Name of the host on which the test itself runs. Faults hit it only if they name it explicitly. */
export const TESTER = 'test';
