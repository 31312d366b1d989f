/** The variables of earlier releases that no longer exist, with what to do. Setting one is an error in every role and operation of the cluster. */
export const REMOVED_VARIABLES: Readonly<Record<string, string>> = {
  rabbit_defaults:
    'remove it: every cluster has the defaults of 0.5. If its value was older, preview the changes with ts-play site.ts --check --diff',
};
