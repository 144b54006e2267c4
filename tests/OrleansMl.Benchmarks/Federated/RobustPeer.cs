namespace OrleansMl.Benchmarks.Federated;

/// <summary>The rules as one writes them with numpy. Krum's distances are taken in 64 bits, as ours.</summary>
internal static class RobustPeer
{
    public const string Script = """
        import json, re, sys, time
        import numpy as np


        def memory(key):
            with open("/proc/self/status") as status:
                return int(re.search(key + r":\s+(\d+)", status.read()).group(1)) / 1024


        def median(x):
            return np.median(x, axis=0)


        def trimmed_mean(x):
            cut = len(x) // 10
            part = np.partition(x, (cut, len(x) - cut - 1), axis=0)
            return part[cut:len(x) - cut].mean(axis=0, dtype=np.float64)


        def krum(x):
            wide = x.astype(np.float64)
            gram = wide @ wide.T
            norms = np.diag(gram)
            squares = np.maximum(norms[:, None] + norms[None, :] - 2 * gram, 0)
            scores = np.sort(squares, axis=1)[:, 1:len(x) - 10 - 1].sum(axis=1)
            return x[np.argmin(scores)].astype(np.float64)


        if sys.argv[1] == "describe":
            print(json.dumps({"description": f"numpy {np.__version__}, Python {sys.version.split()[0]}"}))
            sys.exit()
        rule = {"median": median, "trimmed_mean": trimmed_mean, "krum": krum}[sys.argv[1]]
        updates = np.random.default_rng(1).random((100, int(sys.argv[2])), dtype=np.float32)
        with open("/proc/self/clear_refs", "w") as peak:
            peak.write("5")
        before = memory("VmRSS")
        rule(updates)
        mib = memory("VmHWM") - before
        begin = time.perf_counter()
        rule(updates)
        print(json.dumps({"ms": 1000 * (time.perf_counter() - begin), "mib": mib}))
        """;
}
