"""Runs a Python Lambda handler for dyna trigger.

Each line of standard input is an event. A line of standard output with the mark reports that the handler is loaded, or
its result. The handler's own output has no mark.
"""

import importlib
import json
import logging
import math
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


def simplify(value: object) -> object:
    """Converts what Lambda's JSON encoder accepts and the standard one does not, such as boto3's Decimal values."""
    as_dict = getattr(value, "_asdict", None)
    if callable(as_dict):  # a named tuple becomes an object
        return simplify(as_dict())
    if isinstance(value, dict):
        return {simplify(key): simplify(one) for key, one in value.items()}
    if isinstance(value, (list, tuple)):
        return [simplify(one) for one in value]
    if isinstance(value, Decimal):
        return math.nan if value.is_nan() else float(value)
    return value.decode() if isinstance(value, bytes) else value


def encode(result: object) -> str:
    """A result of bytes is the response itself."""
    return result.decode(errors="replace") if isinstance(result, bytes) else json.dumps(simplify(result))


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
            respond("ok", encode(handler(json.loads(line), Context())))
        except Exception as error:
            fail(error)


main()
