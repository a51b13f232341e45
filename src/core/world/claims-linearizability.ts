/** Whether these safety guarantees make every successful read current, on any node and during any fault. */
export function claimsLinearizability(guarantees: readonly string[]): boolean {
  return ['linearizable', 'linearizable-elements', 'strict-serializable'].some((name) =>
    guarantees.includes(name),
  );
}
