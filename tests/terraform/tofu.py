"""Runs OpenTofu on one configuration."""

import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

TOOLS = Path(sys.prefix)

# The attributes that form a resource's import id, where that is not its id.
SCALING_TARGET = ["service_namespace", "resource_id", "scalable_dimension"]
IMPORT_IDS = {"aws_appautoscaling_target": SCALING_TARGET, "aws_appautoscaling_policy": [*SCALING_TARGET, "name"]}
IMPORT_IDS |= {f"aws_iam_{kind}_policy_attachment": [kind, "policy_arn"] for kind in ("user", "group", "role")}
IMPORT_IDS["aws_iam_user_group_membership"] = ["user", "groups"]


class Workspace:
    def __init__(self, directory: Path, configuration: str, **variables: str) -> None:
        self.directory, self.variables = directory, variables
        self.environment: dict[str, str] = {}
        directory.mkdir()
        (directory / "main.tf").write_text(configuration)

        # An override needs no `tofu init` and no registry, and saves hashing the provider's 1.3 GB for each command.
        (provider,) = TOOLS.glob("plugins/*/hashicorp/aws/*/*")
        (directory / "tofurc").write_text(
            f'provider_installation {{\n  dev_overrides {{\n    "hashicorp/aws" = "{provider}"\n  }}\n}}\n'
        )

    def apply(self) -> None:
        self._run("apply", "-auto-approve")

    def expect_empty_plan(self) -> None:
        self._run("plan", "-detailed-exitcode")

    def destroy(self) -> None:
        self._run("destroy", "-auto-approve", "-refresh=false")

    def reimport(self, *excluded: str, updated: tuple[str, ...] = ()) -> None:
        """Forgets and imports all resources, except those whose address has one of the prefixes.

        Only the resources in `updated` may differ from the configuration.
        """
        file = self.directory / "terraform.tfstate"
        state = json.loads(file.read_text())
        kept, blocks = [], []
        for resource in state["resources"]:
            address = f"{resource['type']}.{resource['name']}"
            if resource["mode"] == "data" or address.startswith(excluded):
                kept.append(resource)
            else:
                blocks += [import_block(address, instance) for instance in resource["instances"]]
        file.write_text(json.dumps(state | {"resources": kept}))
        imports = self.directory / "imports.tf"
        imports.write_text("".join(blocks))
        output = self._run("apply", "-auto-approve")
        imports.unlink()
        assert f" {len(blocks)} imported, 0 added, {len(updated)} changed, 0 destroyed" in output, output
        assert set(re.findall(r"# (\S+) will be updated", output)) == set(updated), output

    def _run(self, *arguments: str) -> str:
        variables = {f"TF_VAR_{name}": value for name, value in self.variables.items()}
        environment = os.environ | self.environment | variables
        started = time.monotonic()
        result = subprocess.run(
            [TOOLS / "bin/tofu", *arguments, "-no-color", "-input=false", "-compact-warnings", "-parallelism=32"],
            cwd=self.directory,
            env=environment | {"TF_CLI_CONFIG_FILE": str(self.directory / "tofurc"), "GOGC": "400"},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=600,
        )
        with (self.directory / "tofu.log").open("a") as log:
            log.write(result.stdout)
        assert result.returncode == 0, f"tofu {arguments[0]} exited with {result.returncode}:\n{result.stdout[-6000:]}"
        summary = [line for line in result.stdout.splitlines() if " complete! " in line or "No changes." in line]
        print(f"{self.directory.name}: {summary[-1]} ({time.monotonic() - started:.0f} s)")
        return result.stdout


def import_block(address: str, instance: dict[str, Any]) -> str:
    attributes = instance["attributes"]
    key = f'["{instance["index_key"]}"]' if "index_key" in instance else ""
    parts = [attributes[part] for part in IMPORT_IDS.get(address.split(".")[0], ["id"])]
    name = "/".join("/".join(part) if isinstance(part, list) else part for part in parts)
    region = f"@{attributes['region']}" if "region" in attributes else ""
    return f'import {{\n  to = {address}{key}\n  id = "{name}{region}"\n}}\n'
