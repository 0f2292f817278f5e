# expect: bramble:cluster.timeZone: Berlin is not a time zone: write Europe/Berlin
# expect: bramble:k3s.snapshots.schedule: 0 25 * * 7 is no schedule: 25 is no hour (0 to 23)
# expect: bramble:apps.report.schedule: 3 30 * * * is no schedule: 30 is no hour (0 to 23)
k3s: { snapshots: { schedule: 0 25 * * 7 } }
cluster: { timeZone: Berlin }
apps: { report: { image: "example.com/report:1.0", schedule: 3 30 * * * } }
