"""Helpers for commands, threads and time."""

import os
import subprocess
import threading
import time
import traceback
from collections.abc import Callable


def run(*command: object) -> None:
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise RuntimeError(f"{done.args} ended with status {done.returncode}: {done.stdout}{done.stderr}")


def spawn(task: Callable[[], object]) -> threading.Thread:
    """Runs the task in a thread. An exception ends the world, since a broken stand-in would falsify the results."""

    def guarded() -> None:
        try:
            task()
        except Exception:
            traceback.print_exc()
            os._exit(3)

    thread = threading.Thread(target=guarded, daemon=True)
    thread.start()
    return thread


def wait_until(what: str, condition: Callable[[], object], seconds: float = 180, pause: float = 0.5) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s in vain until {what}")
        time.sleep(pause)


def timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def say(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text)
