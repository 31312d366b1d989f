/** Between which groups `moveHost` moves a host. */
export interface HostMove {
  readonly from: string;
  readonly to?: string | undefined;
  /** If no file can be edited, move the host for this run, and leave the file to the user. */
  readonly orByHand?: boolean;
  /** The host also stays in `from`, with its variables: `to` gets only its name. */
  readonly stays?: boolean;
  /** If a YAML file has no group `to`, add it next to `from`. An INI file always gets it. */
  readonly addsGroup?: boolean;
}
