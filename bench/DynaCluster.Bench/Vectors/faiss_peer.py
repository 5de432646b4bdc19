"""The faiss side of ./dev bench vectors. It reads one command per line and prints one line of JSON for each.

queries N    N vectors follow as little-endian floats.
add N        N vectors follow, for the exact index.
link         Adds the new vectors to the HNSW graph.
measure      Times both indexes on one thread, and lists the exact neighbours.
"""

import json
import statistics
import sys
import time
from collections.abc import Callable
from typing import TypeAlias

import faiss
import numpy as np
from numpy.typing import NDArray

DIMENSIONS = 384
TOP = 10
FILTER_STEP = 100
TIMED_SECONDS = 3
GRAPH_RECALL = 0.99
GRAPH_WIDTHS = [16, 32, 64, 128, 256, 512, 1024]

Vectors: TypeAlias = NDArray[np.float32]


def read_vectors(count: int) -> Vectors:
    """Reads vectors from the standard input."""
    return np.frombuffer(sys.stdin.buffer.read(4 * DIMENSIONS * count), dtype=np.float32).reshape(count, DIMENSIONS)


def time_searches(search: Callable[[Vectors, int], object], queries: Vectors) -> dict[str, float]:
    """Returns the mean CPU time and the median latency of single searches."""
    latencies: list[float] = []
    cpu = time.process_time()
    while sum(latencies) < TIMED_SECONDS:
        at = len(latencies) % len(queries)
        begun = time.perf_counter()
        search(queries[at : at + 1], TOP)
        latencies.append(time.perf_counter() - begun)
    cpu = time.process_time() - cpu
    return {"CpuMs": 1000 * cpu / len(latencies), "MedianMs": 1000 * statistics.median(latencies)}


def measure(graph: faiss.IndexHNSWFlat, flat: faiss.IndexFlatIP, queries: Vectors) -> dict[str, object]:
    """The graph is searched with the smallest width that reaches GRAPH_RECALL."""
    nearest = flat.search(queries, 100)[1]
    kept = faiss.IndexFlatIP(DIMENSIONS)
    kept.add(flat.reconstruct_batch(np.arange(0, flat.ntotal, FILTER_STEP)))
    recall = 0.0
    for width in GRAPH_WIDTHS:
        graph.hnsw.efSearch = width
        found = graph.search(queries, TOP)[1]
        recall = statistics.mean(len(set(row) & set(nearest[at][:TOP])) / TOP for at, row in enumerate(found))
        if recall >= GRAPH_RECALL:
            break
    return {
        "Nearest": nearest.tolist(),
        "NearestKept": (FILTER_STEP * kept.search(queries, min(100, kept.ntotal))[1]).tolist(),
        "Flat": time_searches(flat.search, queries),
        "Graph": time_searches(graph.search, queries),
        "GraphRecall": recall,
    }


def main() -> None:
    """Serves commands until the input ends."""
    faiss.omp_set_num_threads(1)
    flat = faiss.IndexFlatIP(DIMENSIONS)
    graph = faiss.IndexHNSWFlat(DIMENSIONS, 16, faiss.METRIC_INNER_PRODUCT)
    queries = read_vectors(0)
    while words := sys.stdin.buffer.readline().split():
        result: dict[str, object] = {}
        if words[0] == b"queries":
            queries = read_vectors(int(words[1]))
        elif words[0] == b"add":
            flat.add(read_vectors(int(words[1])))
        elif words[0] == b"link":
            graph.add(flat.reconstruct_n(graph.ntotal, flat.ntotal - graph.ntotal))
        else:
            result = measure(graph, flat, queries)
        print(json.dumps(result), flush=True)


main()
