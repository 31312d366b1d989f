/** The branch that contains a play or a role. */
export interface BranchPart {
  /** Identifies the call of `parallel`. */
  readonly parallel: symbol;
  /** The number of the branch, from 0. */
  readonly branch: number;
}
