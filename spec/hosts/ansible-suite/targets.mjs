// @ts-check

/**
 * The targets on play semantics in ansible-core 2.14. Read a target before you add it: it must not connect to another host,
 * as `add_host`, `ignore_unreachable` and `no_log` do.
 */
export const TARGETS = `
  any_errors_fatal assert async_extra_data become blocks changed_when check_mode conditionals dataloader debug environment
  failed_when gathering group_by handlers hash hosts_field ignore_errors import_tasks include_import include_vars
  include_when_parent_is_dynamic include_when_parent_is_static includes json_cleanup keyword_inheritance loop-until
  loop_control loops meta_tasks module_defaults omit order parsing path_lookups play_iterator playbook raw register remote_tmp
  roles roles_arg_spec roles_var_inheritance set_fact set_stats special_vars special_vars_hosts strategy_free strategy_linear
  tags tasks templating_settings unicode until unvault var_blending var_reserved var_templating
`
  .trim()
  .split(/\s+/);
