// Preloaded into user-mode-linux on processors with AMX. That kernel saves a process's registers in a
// buffer of a fixed size, which lacks those of AMX, and the machine's kernel only takes a whole set
// back. The guest never uses AMX, so this fills the rest with zeros.
#include <dlfcn.h>
#include <elf.h>
#include <stddef.h>
#include <string.h>
#include <sys/uio.h>

constexpr int set_registers = 0x4205; // PTRACE_SETREGSET, whose header declares another ptrace.

long ptrace(int request, int pid, void *kind, void *data) {
  static long (*real)(int, ...);
  // The machine's kernel ignores what exceeds its own size.
  static char whole[16384];
  if (!real) real = dlsym(RTLD_NEXT, "ptrace");
  if (request != set_registers || kind != (void *)NT_X86_XSTATE) return real(request, pid, kind, data);
  const struct iovec *part = data;
  memcpy(whole, part->iov_base, part->iov_len);
  return real(request, pid, kind, &(struct iovec){whole, sizeof whole});
}
