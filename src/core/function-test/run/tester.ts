/** Name of the host on which the test itself runs; no fault hits it unless it is named. */
export const TESTER = 'test';
