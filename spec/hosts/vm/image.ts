import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { imagesFolder } from '../../../lib/connection/lab/paths.ts';
import { ensureImage } from '../../../lib/extras/lab/image/image.ts';
import { readProfile } from '../../../lib/extras/lab/image/profile.ts';
import { command, removeTree } from '../../../lib/extras/lab/machine/command.ts';
import { prepareMachine } from '../../../lib/extras/lab/machine/machine.ts';
import { packageRoot } from '../../../lib/util/package.ts';

/** The machine has the name and the address of a lab's first host, in a network that exists only inside QEMU. */
export const HOST = 'hadoop001';
export const ADDRESS = '192.0.2.11';

/** Keeps the newest disk, and the console of the last boot. */
export const VM_CACHE = join(dirname(imagesFolder), 'vm');

/** Turns a copy of the lab's image `$1` into the files `disk`, `kernel`, `key` and `known_hosts` in the folder `$2`. */
const MAKE_DISK = String.raw`cd "$2"; cp -a "$1" root; cp root/boot/vmlinuz-* kernel
ssh-keygen -qt ed25519 -N '' -f key
ssh-keygen -qt ed25519 -N '' -f root/etc/ssh/ssh_host_ed25519_key
echo "${HOST} $(cat root/etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts
mount -t proc proc root/proc
chroot root sh -eu <<END
for user in root ops; do
  home=\$(getent passwd \$user | cut -d: -f6)
  install -d -m 700 -o \$user \$home/.ssh
  echo '$(cat key.pub)' >\$home/.ssh/authorized_keys
done
echo ${HOST} >/etc/hostname
printf '127.0.0.1 localhost\n${ADDRESS} ${HOST}\n' >/etc/hosts
printf '[Match]\nName=eth0\n[Network]\nAddress=${ADDRESS}/24\n' >/etc/systemd/network/eth0.network
echo 'LoginGraceTime 0' >/etc/ssh/sshd_config.d/slow.conf
mkdir -p /etc/systemd/system.conf.d
printf '[Manager]\nDefaultTimeoutStartSec=20min\n' >/etc/systemd/system.conf.d/slow.conf
systemd-machine-id-setup
systemctl -q enable systemd-networkd
systemctl -q disable rabbitmq-server epmd.socket epmd.service
systemctl -q mask serial-getty@ttyS0.service
sed -i s/^SELINUX=.*/SELINUX=enforcing/ /etc/selinux/config
rm -f /.autorelabel
setfiles -F -e /proc /etc/selinux/default/contexts/files/file_contexts /
END
umount root/proc
mke2fs -q -t ext4 -E lazy_itable_init=0 -d root disk 3G
rm -rf --one-file-system root`;

/** Installs QEMU and builds the disk, if they are missing. @returns the folder with the files of {@link MAKE_DISK} */
export async function ensureDisk(): Promise<string> {
  if (process.arch !== 'x64')
    throw new Error(`the virtual machine needs an x64 machine, not ${process.arch}`);
  await prepareMachine(console.log);
  await installQemu();
  const profile = await readProfile(join(packageRoot, 'spec/hosts/vm/vm.profile.yml'));
  const image = await ensureImage('bookworm', profile, console.log);
  const disks = join(VM_CACHE, 'disks');
  const folder = join(disks, createHash('sha256').update(image).update(MAKE_DISK).digest('hex').slice(0, 12));
  if (existsSync(folder)) return folder;
  console.log('virtual machine: making its disk, once');
  await removeTree(disks);
  const partial = `${folder}.partial`;
  await mkdir(partial, { recursive: true, mode: 0o700 });
  await command(['unshare', '--mount', 'sh', '-euc', MAKE_DISK, 'sh', image, partial], {
    failing: 'could not make the disk of the virtual machine',
  });
  await rename(partial, folder);
  return folder;
}

async function installQemu(): Promise<void> {
  if (['/usr/bin/qemu-system-x86_64', '/sbin/mke2fs'].every((path) => existsSync(path))) return;
  console.log('virtual machine: installing QEMU');
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const apt = ['apt-get', '--quiet', '--yes', '--no-install-recommends', '-o', 'DPkg::Lock::Timeout=300'];
  await command([...apt, 'update'], { env });
  await command([...apt, 'install', 'qemu-system-x86', 'e2fsprogs'], { env });
}
