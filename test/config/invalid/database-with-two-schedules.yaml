# expect: bramble:apps.worker.backupSchedule: differs from that of blog, which has the same database: set hourly
apps:
  blog: { image: "acme/a:1", uses: [mariadb], backupSchedule: hourly }
  worker: { image: "acme/a:1", uses: [mariadb], backupSchedule: daily, database: { name: blog } }
