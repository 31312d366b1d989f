import { argumentsOf } from '../../../../roles/domain/rabbitmq/erlang/program.ts';

/** Plain data as an Erlang expression. */
export const erlangData = (data: unknown): string => `hd(${argumentsOf([data]).list})`;
