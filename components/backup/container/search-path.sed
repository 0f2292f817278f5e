# Edits a dump of PostgreSQL on its way to psql. The dump empties the search path, but loading it runs
# the functions of generated columns, checks and indexes, which often call others without their schema.
# So the path gets every schema, in the order of the default path: those of roles, then `public`.
/^COPY .* FROM stdin;$/,/^\\\.$/b
/^SELECT pg_catalog.set_config('search_path', '', false);$/b widen
/^-- Name: .*; Type: SCHEMA; /,/^CREATE SCHEMA /{
  /^CREATE SCHEMA .*;$/b widen
}
b
:widen
s/$/ DO $$ BEGIN PERFORM set_config('search_path', string_agg(quote_ident(nspname), ', ' ORDER BY nspname NOT IN (SELECT rolname FROM pg_roles), nspname <> 'public', nspname), false) FROM pg_namespace WHERE nspname !~ '^pg_|^information_schema$'; END $$;/
