/** Whether these safety guarantees make every successful read current, on any node and during any fault. */
export function claimsLinearizability(guarantees: readonly string[]): boolean {
  return guarantees.includes('linearizable') || guarantees.includes('strict-serializable');
}
