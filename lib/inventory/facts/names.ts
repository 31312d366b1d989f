import { isTypo } from '../../util/text/nearest.ts';

const words = (text: string): readonly string[] => text.split(/\s+/);

/** The facts of Ansible that a run can read, without the prefix `ansible_`. Each network interface is one more. */
export const FACTS =
  words(`all_ipv4_addresses all_ipv6_addresses apparmor architecture date_time default_ipv4 default_ipv6
  distribution distribution_major_version distribution_minor_version distribution_release distribution_version dns domain
  effective_group_id effective_user_id env fips fqdn hostname interfaces kernel kernel_version local lsb machine machine_id
  memfree_mb memory_mb memtotal_mb mounts nodename os_family pkg_mgr processor_cores processor_count processor_nproc
  processor_threads_per_core processor_vcpus product_name selinux service_mgr ssh_host_key_ecdsa_public
  ssh_host_key_ed25519_public ssh_host_key_rsa_public swapfree_mb swaptotal_mb system system_capabilities
  system_capabilities_enforced system_vendor uptime_seconds user_dir
  user_gecos user_gid user_id user_shell user_uid userspace_bits virtualization_role virtualization_type`);

/** The other facts of Ansible. They are errors, because a default would silently replace a value that Ansible has. */
export const OTHER_FACTS =
  /^ansible_(?:(?:bios|board|chassis|product|device|distribution_file|real|ssh_host_key(?!_checking)|virtualization_tech)_\w+|(?:proc_)?cmdline|devices|fibre_channel_wwn|flags|form_factor|hostnqn|is_chroot|iscsi_iqn|loadavg|locally_reachable_ips|lvm|processor|python(?:_version)?|selinux_python_present|systemd|userspace_architecture)$/;

/** Whether a host may have such an interface: `eth0`, `wan`, `br_ex`. Other names, such as `admin_name`, are the user's own. */
export function canBeInterface(name: string): boolean {
  return (
    name.length <= 15 &&
    /\d|^br_|^[^_]+$/.test(name) &&
    !FACTS.some((fact) => fact.length > 3 && isTypo(name, fact))
  );
}
