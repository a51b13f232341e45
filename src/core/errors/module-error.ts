/** The errors that show a bug in a server's module instead of the servers. */
export const MODULE_ERROR =
  /^ReferenceError|^TypeError: .*(?:is not (?:a function|iterable)|Cannot read properties)|the step must resolve|invalid step: /;
