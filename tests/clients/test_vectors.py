"""Runs the example of docs/how-to/vector-search.md. It needs a boto3 that knows SearchVectors."""
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

PAGE = Path(__file__).parents[2] / "docs/how-to/vector-search.md"


class ExampleTest(unittest.TestCase):
    def test_the_example_prints_what_the_page_shows(self):
        program, printed = re.search(r"(?s)```python\n(.*?)```.*?```text\n(.*?)```", PAGE.read_text()).groups()
        program = program.replace("http://127.0.0.1:8000", os.environ["DYNA_ENDPOINT"])
        environment = {**os.environ, "AWS_EC2_METADATA_DISABLED": "true"}
        self.assertEqual(printed, subprocess.check_output([sys.executable, "-c", program], env=environment, text=True))
