import { type ChildProcess, spawn } from 'node:child_process';
import { limits } from '../../limits.ts';

/**
 * A small shell script that outlives a killed `up` by a second. It receives the pids of the children over a
 * pipe, and EOF on the pipe means that `up` has died. Children that watch their IPC channel are draining by
 * then. Paused ones are resumed so that they can, and any that remain after a second are killed. Each child
 * leads a process group that holds its descendants, and a group exists while it has members. Pids are reused,
 * so a pid is signalled only if its start time is the recorded one. If no process has that pid, the group is
 * still the recorded one, because a group's id is not reused while it exists. (`kill -s`: some shells accept
 * no group after `kill -KILL`.)
 */
const script = `
started() {
  start=
  if [ -r /proc/self/stat ]; then
    { read -r stat < "/proc/$1/stat"; } 2>/dev/null || return
    set -- \${stat##*) }
    start=\${20}
  else
    start=$(ps -o lstart= -p "$1" 2>/dev/null | tr ' ' _)
  fi
}
living() {
  left=
  for each in $known; do
    started "\${each%%=*}"
    case $start in
      "\${each#*=}") left="$left \${each%%=*}" ;;
      '') kill -s 0 -- "-\${each%%=*}" 2>/dev/null && left="$left \${each%%=*}" ;;
    esac
  done
  [ -n "$left" ]
}
known=
while read -r line; do
  pid=\${line#?}
  case $line in
    +*) started "$pid"; [ -n "$start" ] && known="$known $pid=$start" ;;
    -*) kept=
        for each in $known; do [ "\${each%%=*}" = "$pid" ] || kept="$kept $each"; done
        known=$kept ;;
  esac
done
living || exit 0
for pid in $left; do kill -CONT "$pid" 2>/dev/null; done
for wait in 1 2 3 4 5 6 7 8 9 10 11 12; do
  sleep 0.1
  living || exit 0
done
for pid in $left; do kill -s KILL -- "-$pid" 2>/dev/null; done
`;

export class OrphanWatchdog {
  readonly #pids = new Set<number>();
  #shell: ChildProcess | undefined;
  #started = 0;

  start(): void {
    // Windows has no shell or process groups for this. There, services exit when their IPC channel closes.
    if (process.platform === 'win32' || ++this.#started > limits.guardsMax) return;
    const shell = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
    shell.on('error', () => {});
    shell.stdin?.on('error', () => {});
    shell.unref();
    this.#shell = shell;
    for (const pid of this.#pids) this.#send(`+${pid}`);
    shell.once('exit', () => {
      // The watchdog script was killed. It is replaced as long as there are processes to watch.
      if (this.#shell === shell && this.#pids.size > 0) this.start();
    });
  }

  add(pid: number): void {
    this.#pids.add(pid);
    this.#send(`+${pid}`);
  }

  remove(pid: number): void {
    this.#pids.delete(pid);
    this.#send(`-${pid}`);
  }

  stop(): void {
    const shell = this.#shell;
    this.#shell = undefined;
    shell?.stdin?.end();
  }

  #send(line: string): void {
    this.#shell?.stdin?.write(`${line}\n`);
  }
}
