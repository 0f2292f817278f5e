/**
 * Commands that set up OpenSSH in the present folder: a server on 127.0.0.1 that accepts the keys in
 * `allowed`, and the client `tools/ssh` with the key `user`. `programs` is the folder above `bin`.
 */
export function sshdCommands(programs: string, port: number, ...settings: readonly string[]) {
  const lines = [
    `ListenAddress 127.0.0.1:${port}`,
    "HostKey $PWD/host",
    "PidFile none",
    "AuthorizedKeysFile $PWD/allowed",
    "StrictModes no",
    "Subsystem sftp internal-sftp",
    `SshdSessionPath ${programs}/libexec/sshd-session`,
    `SshdAuthPath ${programs}/libexec/sshd-auth`,
    ...settings,
  ];
  return {
    prepare: `for key in host user; do ssh-keygen -qt ed25519 -N '' -f $key; done; : >allowed
      echo "${lines.join("\n")}" >sshd_config
      printf '#!/bin/sh\\nexec %s -F none -p ${port} -i %s -o BatchMode=yes -o UserKnownHostsFile=%s "$@"' \\
        ${programs}/bin/ssh $PWD/user $PWD/known >tools/ssh; chmod +x tools/ssh
      echo "[127.0.0.1]:${port} $(cat host.pub)" >known
      sed '/^sshd:/d; $a sshd:x:65534:65534::/:/bin/false' /etc/passwd | sed 's/^root:[^:]*:/root:*:/' >passwd`,
    // sshd wants a user and an empty folder of its own.
    start: `exec unshare --mount sh -ec 'mount --bind passwd /etc/passwd; mount -t tmpfs -o mode=755 tmpfs /var
      mkdir /var/empty; exec ${programs}/bin/sshd -D -e -f sshd_config'`,
  };
}
