import { onlyOwnConfig } from '../domain/build/other-config.ts';
import { CHECK } from '../domain/keepalived/check-script.ts';
import { onlyOwnFiles } from '../domain/own-files.ts';
import { withoutPasswords } from '../domain/passwords.ts';
import { type KeepalivedVars, keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { varsOf } from '../domain/vars-of.ts';
import { keepalivedAuth, keepalivedConfig } from './config.ts';
import { ADMIN_UNIT, AUTH, CONFIG, PID_FILE, program, UNIT } from './paths.ts';
import { askKnownSites } from './site.ts';
import { keepalivedUnit } from './unit.ts';

/** auth.conf has no comment, and the first release kept no record of it. */
const OUR_AUTH = /^authentication \{\n {4}auth_type PASS\n {4}auth_pass .+\n\}\n$/;

/** Refuses to replace the Keepalived of others. */
export const ownFiles = onlyOwnFiles({
  variable: 'keepalived_adopt',
  files: (host) => ({
    written: managesKeepalived(host) ? [CONFIG, AUTH, CHECK, UNIT, ADMIN_UNIT] : [],
    adopted: host.setting(keepalivedSettings, 'keepalived_adopt'),
  }),
  isOurs: (path, origins) =>
    path === AUTH &&
    OUR_AUTH.test(origins.get(AUTH)?.text ?? '') &&
    origins.get(CONFIG)?.origin !== 'foreign',
  keep: (path) =>
    path === CONFIG ? 'to keep its virtual IPs, copy their sections to keepalived_extra_config' : undefined,
  // Also in the content of ts-play: that of auth.conf has the password.
  hidden: (_, text) => withoutPasswords(text),
  async content(path, host, context) {
    const vars = varsOf<KeepalivedVars>(host, keepalivedSettings);
    if (path === UNIT || path === ADMIN_UNIT) return keepalivedUnit(program(vars));
    if (path === AUTH) return keepalivedAuth(vars.keepalived_auth_pass).reveal();
    if (path !== CONFIG) return undefined;
    const proxy = { ...host, vars };
    const site = (await askKnownSites({ ...context, hosts: [proxy] }))(proxy);
    return site && keepalivedConfig(vars, site);
  },
});

/** Refuses to replace a Keepalived that reads another file, such as with `-f` in DAEMON_ARGS. */
export const ownConfig = onlyOwnConfig({
  name: 'keepalived',
  pidFile: PID_FILE,
  files: [CONFIG],
  manages: managesKeepalived,
  adopted: (host) => host.setting(keepalivedSettings, 'keepalived_adopt'),
});
