"""Runs a Python Lambda handler for dyna trigger.

Each line of standard input is an event. A line of standard output with the mark reports that the handler is loaded, or
its result. The handler's own output has no mark.
"""

import importlib
import json
import logging
import os
import signal
import sys
import time
import traceback
import uuid
from decimal import Decimal

MODULE, NAME, MARK, TIMEOUT_MS = sys.argv[1:]
OUTPUT = sys.stdout


class Context:
    """The second argument of a handler."""

    def __init__(self) -> None:
        name, region = os.environ["AWS_LAMBDA_FUNCTION_NAME"], os.environ["AWS_REGION"]
        self.aws_request_id = str(uuid.uuid4())
        self.function_name = name
        self.function_version = "$LATEST"
        self.invoked_function_arn = f"arn:aws:lambda:{region}:000000000000:function:{name}"
        self.memory_limit_in_mb = "128"
        self.log_group_name = f"/aws/lambda/{name}"
        self.log_stream_name = "dyna"
        self.identity = self.client_context = None
        self._deadline = time.monotonic() + int(TIMEOUT_MS) / 1000

    def get_remaining_time_in_millis(self) -> int:
        return int((self._deadline - time.monotonic()) * 1000)


def respond(status: str, text: str) -> None:
    OUTPUT.write(f"{MARK} {status} {' '.join(text.splitlines())}\n")


def fail(error: Exception) -> None:
    traceback.print_exc()
    respond("error", f"{type(error).__name__}: {error}")


def encode(value: object) -> float:
    """Lambda accepts the Decimal values that boto3 returns."""
    if isinstance(value, Decimal):
        return float(value)
    raise TypeError(f"{type(value).__name__} is not JSON serializable")


def main() -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl+C reaches this process too, and dyna lets the invocation finish
    logging.basicConfig()  # Lambda's root logger has a handler
    sys.path.insert(0, os.getcwd())
    try:
        handler = getattr(importlib.import_module(MODULE), NAME)
    except Exception as error:
        fail(error)
        return
    respond("ok", "")
    for line in sys.stdin.buffer:
        try:
            respond("ok", json.dumps(handler(json.loads(line), Context()), default=encode))
        except Exception as error:
            fail(error)


main()
