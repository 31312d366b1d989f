import { sessionsFact } from '../domain/haproxy/tasks/server-state.ts';

/** @deprecated Use `sessionsFact`. */
export const sessionsQuestion = sessionsFact;
