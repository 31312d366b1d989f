/** For programs that download nothing. Node.js parses these certificates at each start, which doubles its start-up time. */
export const WITHOUT_EXTRA_CERTIFICATES: NodeJS.ProcessEnv = { NODE_EXTRA_CA_CERTS: undefined };
