// Compose hashes the keys of a service in a fixed order. Since Compose 5.6, `config --format json` prints them in another.

const ORDER =
  `profiles annotations attach build develop blkio_config cap_add cap_drop cgroup_parent cgroup cpu_count
cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpus cpuset cpu_shares command configs
container_name credential_spec depends_on deploy device_cgroup_rules devices dns dns_opt dns_search
dockerfile domainname entrypoint provider environment env_file expose extends external_links extra_hosts
group_add gpus hostname healthcheck image init ipc isolation labels label_file links logging log_driver
log_opt mem_limit mem_reservation memswap_limit mem_swappiness mac_address models net network_mode
networks oom_kill_disable oom_score_adj pid pids_limit platform ports privileged pull_policy read_only
restart runtime scale secrets security_opt shm_size stdin_open stop_grace_period stop_signal storage_opt
sysctls tmpfs tty ulimits use_api_socket user userns_mode uts volume_driver volumes volumes_from
working_dir pre_start post_start pre_stop pull_refresh_after umask`.split(/\s/);

/** Keys that the list lacks come last, sorted by name. */
export function inHashOrder<Service extends object>(service: Service): Service {
  const keys = [...new Set([...ORDER, ...Object.keys(service).sort()])].filter((key) => key in service);
  return Object.fromEntries(keys.map((key) => [key, Reflect.get(service, key)])) as Service;
}
