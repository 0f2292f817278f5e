# yaml-language-server: $schema=include.schema.json
# What staging and production have in common. Apps that both of them run belong here too:
# docs/staging.md.
cluster:
  timeZone: America/Los_Angeles
ssh:
  user: pi
storage:
  nfs:
    server: 10.69.1.5
