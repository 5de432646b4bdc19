"""run.py PROGRAMS FORMER PLUGINS [STEP...]: follows the Kubernetes guide on its own cluster.

PROGRAMS has the native programs, FORMER is the server to upgrade from, and PLUGINS has the CNI programs. It must run as
root in new network and mount namespaces. The deployment and the upgrade run before any steps that are named.
"""

import os
import shutil
import signal
import sys
from pathlib import Path
from types import SimpleNamespace

from kube import HERE, Kubernetes
from operator_shell import enter, shell
from steps import FORMER, STEPS

programs, former, plugins = (Path(path).resolve() for path in sys.argv[1:4])
named = set(sys.argv[4:])
assert named <= {step.__name__ for step in STEPS}, f"the steps are {[step.__name__ for step in STEPS]}"
signal.signal(signal.SIGTERM, lambda *_: sys.exit("interrupted"))
folder = enter("kubernetes", programs, credentials="app.key")
os.environ["KUBECACHEDIR"] = str(folder / "cache")
test = SimpleNamespace(kubernetes=Kubernetes(folder, plugins))
try:
    shell("echo 127.0.0.1 localhost >hosts; mount --bind hosts /etc/hosts")
    shell(f"{HERE}/images images {programs}/dyna 0.1.0={programs}/dynacluster {FORMER}={former}")
    test.kubernetes.start()
    for step in STEPS[:2] + [one for one in STEPS[2:] if one.__name__ in named or not named]:
        print(f"== {step.__name__}", flush=True)
        step(test)
    test.load.stop()
    test.load.check()
except AssertionError:
    shell("kubectl -n db get pods -o wide; kubectl -n db get events | tail -n 20", check=False, seconds=30)
    shell("kubectl -n db logs --prefix --tail 15 -l app.kubernetes.io/name=dynacluster", check=False, seconds=30)
    shell("tail -n 8 *.log m?/log/kubelet.log", check=False)
    raise
finally:
    test.kubernetes.close()
    shell("umount /etc/hosts", check=False)
    shutil.rmtree(folder)
print("passed")
