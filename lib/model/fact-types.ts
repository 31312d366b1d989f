/** The operating system, from `/etc/os-release`. */
export interface OsFacts {
  /** In lower case: `debian`, `ubuntu`, `rocky`. */
  readonly id: string;
  /** For people: `Debian GNU/Linux 12 (bookworm)`. */
  readonly name: string;
  /** `12` or `22.04`. Empty for a rolling release. */
  readonly version: string;
  /** `bookworm`. Empty if the system has none. */
  readonly codename: string;
  /** The systems that it is derived from, closest first: `debian` for Ubuntu. */
  readonly like: readonly string[];
}

/** A mounted file system. Sizes are in bytes. */
export interface DiskFacts {
  readonly mount: string;
  readonly device: string;
  /** `ext4`, `xfs`. */
  readonly type: string;
  readonly size: number;
  readonly used: number;
  readonly available: number;
}

/** A network interface, without the loopback interface. */
export interface InterfaceFacts {
  readonly name: string;
  readonly mac: string;
  readonly mtu: number;
  readonly isUp: boolean;
  /** With the length of the prefix: `192.0.2.7/24`. Empty on hosts without the program `ip`. */
  readonly addresses: readonly string[];
}

/** The network of a host. */
export interface NetworkFacts {
  /** The address that the host uses for the default route, or its first one. */
  readonly address?: string | undefined;
  readonly gateway?: string | undefined;
  /** All addresses except those of the loopback interface and link-local ones. */
  readonly addresses: readonly string[];
  readonly interfaces: readonly InterfaceFacts[];
}

/** What `hostFacts` reads from a host. Sizes are in bytes. */
export interface HostFacts {
  /** The host's own name, which may differ from that in the inventory. */
  readonly hostname: string;
  readonly os: OsFacts;
  /** The release of the kernel: `6.1.0-18-amd64`. */
  readonly kernel: string;
  /** As `uname -m` prints it: `x86_64`, `aarch64`. */
  readonly arch: string;
  readonly cpu: { readonly count: number; readonly model: string };
  readonly memory: { readonly total: number; readonly available: number; readonly swap: number };
  readonly disks: readonly DiskFacts[];
  readonly network: NetworkFacts;
  /** `systemd`, `openrc`, or the name of the first process. */
  readonly serviceManager: string;
  /** `apt`, `dnf`, `yum`, `zypper`, `apk` or `pacman`. */
  readonly packageManager?: string | undefined;
  /** As `systemd-detect-virt` prints it: `kvm`, `lxc`, `docker`; `none` for a physical machine. */
  readonly virtualisation?: string | undefined;
  /** Seconds since the host was started. */
  readonly uptime: number;
}
