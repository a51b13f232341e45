/** The placeholder that replaces the value of a secret variable in a stored spec. */
export const NOT_STORED = '<secret, not stored>';

const SECRET_NAME = /pass|pwd|secret|token|key|credential|auth|private|cookie|session|dsn|_ur[li]$/i;

/** A password in an address or a connection string, or a private key. */
const SECRET_VALUE = /:\/\/[^/\s]*@|\b(password|pwd|token|secret)=|PRIVATE KEY/i;

/** Whether the value of an environment variable must stay out of stored runs, which get committed and uploaded. */
export function isSecret(name: string, value: string): boolean {
  return (SECRET_NAME.test(name) && name !== 'PWD') || SECRET_VALUE.test(value);
}
