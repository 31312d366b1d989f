"""What the programs in Python share: their settings, the loop of a sender, and the files in which they count their jobs.

A program is called as `work`, or as `send COUNT INTERVAL`, in the folder of these files. jobs.ts sets its environment."""
import os
import sys
import time
import traceback

HOST, VHOST, LOGIN, PASSWORD, QUEUE = (os.environ[key] for key in ("HOST", "VHOST", "LOGIN", "PASSWORD", "QUEUE"))
PORT, DELAY = int(os.environ["PORT"]), int(os.environ["DELAY"])


def note(file, job):
    with open(file, "a") as lines:
        lines.write(f"{job}\n")


def ready(*_, **__):
    """A worker calls it when it has subscribed."""
    note("log", "\nready")


def send_jobs(send):
    """A job counts as sent when `send` has returned. After an error it is sent again."""
    with open("sent") as lines:
        job = len(lines.readlines())
    end = job + int(sys.argv[2])
    while job < end:
        try:
            send(job)
        except Exception:
            traceback.print_exc(limit=-1)
            time.sleep(0.5)
            continue
        note("sent", job)
        job += 1
        time.sleep(float(sys.argv[3]))


def main(work, sender):
    """`sender` connects, and returns the function that sends one job."""
    if sys.argv[1] == "work":
        work()
    else:
        send_jobs(sender())
