/**
 * Looking changes nothing: what a program prints, and its looks at a clock for that, take no time and draw no chance, so that a run stays the same with one more line of output. That holds for
 * so many looks without anything else in between: a program that prints or looks at a clock until a time is over must reach it.
 */
export const FREE_LOOKS = 10_000;
