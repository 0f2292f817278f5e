# expect: bramble:apps.scans.volumes./in: scans may write to this folder, and Bramble does not back it up: write `backup: false`, or `readOnly: true`
# expect: bramble:apps.scans.volumes./out: scans may write to this folder, and Bramble does not back it up: write `backup: false`, or `readOnly: true`
apps:
  scans:
    image: example.com/scans:1.0
    node: pi-1
    volumes:
      /in: { hostPath: /mnt/usb/in }
      /out: { nfs: "nas.lan:/export/out" }
      /known: { hostPath: /mnt/usb/known, backup: false }
      /read: { nfs: "nas.lan:/export/read", readOnly: true }
      /run/dbus.sock: { hostPath: /run/dbus/system_bus_socket, type: Socket }
