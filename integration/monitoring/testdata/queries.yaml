pg_stat_user_tables:
  query: SELECT relname, n_live_tup FROM pg_stat_user_tables
  metrics:
    - relname: {usage: LABEL, description: The table}
    - n_live_tup: {usage: GAUGE, description: Its rows}
