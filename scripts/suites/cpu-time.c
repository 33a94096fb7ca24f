// cpu-time FILE COMMAND...: runs a command, and writes its CPU time and its wall time to FILE, in whole seconds.
//
// The shell's `times` would miss most of a suite's cost, because a lab's server outlives the process that starts it.
// On Linux this program adopts such processes, and counts them when they end.
#include <errno.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

static double seconds(struct timeval duration) { return (double)duration.tv_sec + (double)duration.tv_usec / 1e6; }

// Collects ended processes until `child` is among them, and returns its exit status as a shell would.
static int wait_for(pid_t child) {
  for (;;) {
    int status = 0;
    pid_t ended = wait(&status);
    if (ended == child) return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    if (ended < 0 && errno != EINTR) return 1;
  }
}

int main(int count, char **arguments) {
  if (count < 3) {
    fputs("usage: cpu-time FILE COMMAND...\n", stderr);
    return 64;
  }
#ifdef __linux__
  prctl(PR_SET_CHILD_SUBREAPER, 1);
#endif
  time_t began = time(NULL);
  pid_t child = fork();
  if (child == 0) execvp(arguments[2], arguments + 2);
  if (child <= 0) {
    perror(arguments[2]);
    return 127;
  }
  int status = wait_for(child);

  struct rusage usage;
  getrusage(RUSAGE_CHILDREN, &usage);
  FILE *file = fopen(arguments[1], "w");
  if (file == NULL) {
    perror(arguments[1]);
    return 1;
  }
  fprintf(file, "%.0f %.0f\n", seconds(usage.ru_utime) + seconds(usage.ru_stime), difftime(time(NULL), began));
  return fclose(file) == 0 ? status : 1;
}
