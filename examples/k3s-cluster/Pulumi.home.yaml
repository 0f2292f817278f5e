# Write your own address, then run `npx bramble hosts trust` to add the host's key.
config:
  bramble:hosts:
    - { name: pi-1, address: 10.77.0.11, role: server }
