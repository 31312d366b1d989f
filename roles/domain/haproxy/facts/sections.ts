import { defineFact, sh } from '../../../../lib/index.ts';
import { BACKEND, backendOf, SERVICES, type Service } from '../names.ts';
import { boundPorts, sectionLines, serversIn } from '../parse.ts';
import { CONFIG } from '../paths.ts';
import type { ServiceLink } from '../services.ts';

/** What haproxy.cfg has for another protocol than AMQP. */
export interface Section {
  readonly service: Service;
  /** Those for clients. */
  readonly ports: readonly number[];
  /** By the name of the server. */
  readonly links: ReadonlyMap<string, ServiceLink>;
}

/** Until a run writes the file, they tell what an earlier inventory had. */
export const askSections = defineFact<readonly Section[]>({
  name: 'sections of HAProxy for other protocols',
  script: sh`sed -n '/^listen ${BACKEND}-/,/^$/p' ${CONFIG} 2>/dev/null || :`,
  parse: ({ stdout }) => sectionsIn(stdout),
});

/** Parses these sections from haproxy.cfg. */
export function sectionsIn(config: string): readonly Section[] {
  return SERVICES.flatMap((service) => {
    const lines = sectionLines(config, `listen ${backendOf(service)}`);
    if (lines.length === 0) return [];
    const links = serversIn(lines).flatMap(({ name, port, proxyProtocol }) =>
      port ? [[name, { port, proxyProtocol }] as const] : [],
    );
    return { service, ports: [...new Set(boundPorts(lines))], links: new Map(links) };
  });
}
