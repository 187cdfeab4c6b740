"""A worker that needs only Python's standard library. Put your own work into `handle`.

It runs one job at a time, so start several processes for more. At SIGTERM or Ctrl-C it finishes
its job, and exits. A cancelled job stops early. With `npm start` running:

    ./chasqui queue create jobs
    ./chasqui queue send jobs '{"order":42}'
    export CHASQUI_TOKEN=$(./chasqui token create jobs-worker --for jobs --consume --raw)
    python3 examples/python-worker/worker.py jobs

Set CHASQUI_URL if the node is not at http://127.0.0.1:7470, and SSL_CERT_FILE for a private CA.
"""

import http.client
import json
import logging
import math
import os
import signal
import socket
import sys
import threading
import time
import urllib.error
import urllib.request
from typing import Any, Callable, Optional

BROKER = os.environ.get("CHASQUI_URL", "http://127.0.0.1:7470").rstrip("/")
TOKEN = os.environ.get("CHASQUI_TOKEN") or sys.exit("Set the variable CHASQUI_TOKEN.")
QUEUE = sys.argv[1] if len(sys.argv) > 1 else "jobs"
# The name by which `chasqui why` tells this worker from the others.
NAME = f"{socket.gethostname()}:{os.getpid()}"
# The errors of a single lease during a change of leader, a database outage or a full disk.
PASSING_REFUSALS = ("partition_unavailable", "outcome_unknown", "shutting_down", "storage_full")
RESULT_BYTES_MAX = 64 * 1024

stopped_at = math.inf


class Reject(Exception):
    """A failure that no retry can fix. The message becomes a dead letter at once."""


class Aborted(Exception):
    """The job has stopped early, because it was cancelled or has lost its lease."""


def handle(payload: Any, abort: threading.Event) -> Any:
    """Does one job, and returns its result or None.

    It must be safe to run twice, and each call in it needs a timeout. Check `abort` between steps.
    """
    if not isinstance(payload, dict) or "order" not in payload:
        raise Reject("not an order")

    logging.info("order %s begins", payload["order"])
    ends_at = time.monotonic() + payload.get("ms", 0) / 1000
    while time.monotonic() < ends_at:
        if abort.is_set():
            raise Aborted()
        time.sleep(0.05)  # A step of your work goes here.

    logging.info("order %s is done", payload["order"])
    return {"shipped": payload["order"]}


def call(path: str, body: Optional[dict], give_up: Callable[[], bool]) -> Optional[dict]:
    """Calls the queue, and retries until `give_up` is true. Returns None if it gave up."""
    request = urllib.request.Request(
        f"{BROKER}/v1/queues/{QUEUE}{path}",
        data=None if body is None else json.dumps(body).encode(),
        headers={"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"},
    )
    while not give_up():
        try:
            with urllib.request.urlopen(request, timeout=10) as response:
                return json.load(response)
        except (OSError, http.client.HTTPException, json.JSONDecodeError) as error:
            if is_final(error):
                sys.exit(f"The broker refused the call: {error.read().decode()}")
            logging.warning("trying again in a second: %s", error)
            time.sleep(1)
    return None


def is_final(error: Exception) -> bool:
    """Whether the broker itself, and not a proxy, has refused a call for good."""
    return (
        isinstance(error, urllib.error.HTTPError)
        and error.headers.get_content_type() == "application/problem+json"
        and error.code < 500
        and error.code not in (408, 429)
    )


def settle(body: dict, give_up: Callable[[], bool]) -> Optional[str]:
    """Settles or extends one lease. Returns the reason if that has failed."""
    # With `late`, an ack or extension still counts after an outage, unless another worker has
    # received the message.
    while answer := call("/settle", {**body, "late": True}, give_up):
        # The status is 200 even if the lease is refused.
        result = answer["results"][0]
        refusal = "cancelled" if result.get("cancelled") else result.get("error", {}).get("code")
        if refusal not in PASSING_REFUSALS:
            return refusal
        time.sleep(1)
    return "no response"


def heartbeat(message: dict, lease_ms: int, done: threading.Event, abort: threading.Event) -> None:
    """Extends the lease every second until the job is done. Sets `abort` if the lease has ended."""
    extension = {"extend": [{"lease": message["lease"], "leaseMs": lease_ms}]}
    while not done.wait(min(1, lease_ms / 1000 / 3)):
        refusal = settle(extension, done.is_set)
        if refusal in ("cancelled", "stale_lease"):
            abort.set()
            return


def ack_request(lease: str, result: Any) -> dict:
    """Builds an ack. An invalid result is rejected, because a retry would only repeat the work."""
    if result is None:
        return {"ack": [lease]}

    try:
        size = len(json.dumps(result, allow_nan=False))
    except (TypeError, ValueError) as error:
        raise Reject(f"the result is not JSON: {error}") from error
    if size > RESULT_BYTES_MAX:
        raise Reject(f"the result has more than {RESULT_BYTES_MAX} bytes")
    return {"ackWithResult": [{"lease": lease, "result": result}]}


def run_job(message: dict, abort: threading.Event) -> dict:
    """Runs the handler, and returns the request that settles the message."""
    lease = message["lease"]
    try:
        return ack_request(lease, handle(message.get("payload"), abort))
    except Aborted:
        # A cancelled job counts towards the queue's limits until this release.
        return {"release": [lease]}
    except Reject as error:
        logging.error("%s is rejected: %s", message["id"], error)
        return {"reject": [{"lease": lease, "reason": shorten(str(error))}]}
    except Exception as error:
        logging.exception("%s failed in attempt %d", message["id"], message["attempt"])
        # Without a pause, a short outage of your database would use up all attempts.
        pause_ms = message.get("retryPauseMs", 1000 * min(2 ** (message["attempt"] - 1), 300))
        text = shorten(f"{type(error).__name__}: {error}")
        return {"nack": [{"lease": lease, "delayMs": pause_ms, "error": text}]}


def shorten(text: str) -> str:
    """Cuts an error text to the 1,024 bytes of valid UTF-8 that the broker accepts."""
    return text.encode(errors="replace")[:1024].decode(errors="ignore")


def work_on(message: dict, lease_ms: int) -> None:
    done = threading.Event()
    abort = threading.Event()
    threading.Thread(target=heartbeat, args=(message, lease_ms, done, abort), daemon=True).start()
    outcome = {"release": [message["lease"]]} if is_stopping() else run_job(message, abort)
    done.set()

    # A stopping worker still tries for 10 seconds, because a lost ack repeats the job.
    ended_at = time.monotonic()
    refusal = settle(outcome, lambda: time.monotonic() > max(stopped_at, ended_at) + 10)
    if refusal == "cancelled":
        logging.info("%s is cancelled", message["id"])
    elif refusal:
        logging.warning("%s is not settled, and may run again: %s", message["id"], refusal)


def stop(*_: Any) -> None:
    global stopped_at
    stopped_at = time.monotonic()


def is_stopping() -> bool:
    return stopped_at < math.inf


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGINT, stop)

    queue = call("", None, is_stopping)
    while not is_stopping():
        lease_ms = queue["options"]["leaseMs"]
        # A second message would use up its lease while it waits for the first.
        poll = {"max": 1, "waitMs": 3000, "leaseMs": lease_ms, "consumer": NAME}
        answer = call("/receive", poll, is_stopping)
        if answer and answer["messages"]:
            work_on(answer["messages"][0], lease_ms)
    logging.info("stopped")


if __name__ == "__main__":
    main()
