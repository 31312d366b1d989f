import { defineFact, sh } from '../../../lib/index.ts';

/** Starts no program on a host that has neither a firewall nor SELinux. */
export const askProtection = defineFact({
  name: 'whether a firewall or SELinux is on',
  script: sh`if command -v firewall-cmd >/dev/null && systemctl is-active -q firewalld; then echo firewall; fi
if command -v ufw >/dev/null; then
  while read -r line || [ -n "$line" ]; do case $line in ENABLED=*yes*) echo firewall; ufw --version ;; esac; done </etc/ufw/ufw.conf
fi
if command -v getenforce >/dev/null; then getenforce; command -v semanage; [ -e /etc/protocols ] || echo no protocols; fi`,
  parse: ({ stdout }) => ({
    hasFirewall: /^firewall$/m.test(stdout),
    /** ufw accepts the protocol in its rules since 0.36.2. */
    lacksVrrp: /^ufw 0\.(?:3[0-5]\b|36(?:\.[01])?$)/m.test(stdout),
    isEnforcing: /^Enforcing$/m.test(stdout),
    /** The packages that labels of ports need. Debian's semanage fails without a table that it does not depend on. */
    lacks: [
      ...(/semanage$/m.test(stdout) ? [] : ['policycoreutils-python-utils']),
      ...(/^no protocols$/m.test(stdout) ? ['netbase'] : []),
    ],
  }),
});
