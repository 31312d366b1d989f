// @ts-check
// The twin hosts, and what a role may have changed on them.
import { tsPlay } from '../../bench/lab.mjs';
import { OURS, sendPackages } from '../modules/hosts.mjs';
import { PACKAGES } from './roles.mjs';

/** @typedef {import('../../bench/lab.mjs').Lab} Lab */

/** Adds packages to the host's own repository, so that the roles install them. ssl-cert makes a random key, so it comes first. */
const OFFER = String.raw`set -e; mkdir -p /srv/roles-repo; cd /srv/roles-repo; tar x --transform 's/%3a/./'
for deb in *.deb; do
  dpkg-deb --field "$deb"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum <"$deb" | cut -d' ' -f1)"
done >Packages
echo 'deb [trusted=yes] file:/srv/roles-repo ./' >/etc/apt/sources.list.d/roles.list
apt-get -q update; DEBIAN_FRONTEND=noninteractive apt-get -qy install locales ssl-cert`;

/** Backups have the time in their names. */
const STATE = String.raw`places='/etc /home /opt /root /usr/local /var/www'
{ find $places -printf '%p %y %m %u:%g %l\n'; find $places -type f -exec md5sum {} +; } 2>/dev/null | grep -v '/\.ansible\|@..:..:..~'
dpkg-query -W; ss -Hltn | awk '{ print "listens on", $4 }'
systemctl list-units --type=service --state=running,failed --plain --no-legend | awk '!/^user@/ { print $1, $4 }'`;

/** @param {Lab} lab @param {string} folder for the packages */
export async function bootHosts(lab, folder) {
  const profile = 'spec/hosts/tasks/tasks.profile.yml';
  await tsPlay(['lab', 'up', '--name', lab.name, '--hosts', '2', '--profile', profile]);
  const { stdout: status } = await lab.exec(OURS, 'cat /var/lib/dpkg/status');
  if (!status.includes('Package: ssl-cert\n')) await sendPackages(lab, status, folder, PACKAGES, OFFER);
}

/** One line for each file, its content, each package, port and service. @param {Lab} lab @param {string} host */
export async function stateOf(lab, host) {
  return new Set((await lab.exec(host, STATE, 600)).stdout.split('\n'));
}
