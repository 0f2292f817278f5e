/** Extensions that CloudNativePG's `standard` images add to the `minimal` ones. */
export const standardExtensions = ["vector", "pgaudit"];

/**
 * Extensions that come with PostgreSQL.
 *
 * @see https://www.postgresql.org/docs/current/contrib.html
 */
export const suppliedExtensions = `amcheck autoinc bloom btree_gin btree_gist citext cube dblink
  dict_int dict_xsyn earthdistance file_fdw fuzzystrmatch hstore insert_username intagg intarray isn
  lo ltree moddatetime pageinspect pg_buffercache pg_freespacemap pg_logicalinspect pg_prewarm
  pg_stat_statements pg_surgery pg_trgm pg_visibility pg_walinspect pgcrypto pgrowlocks pgstattuple
  plpgsql postgres_fdw refint seg sslinfo tablefunc tcn tsm_system_rows tsm_system_time unaccent
  uuid-ossp xml2`.split(/\s+/);
