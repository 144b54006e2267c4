using System.Text.Json;

namespace OrleansMl.Benchmarks;

/// <summary>Runs a script of <c>peers/</c> on one thread, with the Python of <c>--python</c> and this checkout's client.</summary>
internal static class PythonPeer
{
    private static readonly Dictionary<string, string> OneThread = new()
    {
        ["OMP_NUM_THREADS"] = "1",
        ["OPENBLAS_NUM_THREADS"] = "1",
        ["MKL_NUM_THREADS"] = "1",
        ["MPLBACKEND"] = "Agg",
        ["PYTHONPATH"] = Path.GetFullPath(Path.Combine("src", "python")),
    };

    /// <summary>Runs the script and returns the JSON object on the last line of its output.</summary>
    /// <exception cref="InvalidOperationException">The script failed; the message has its error output.</exception>
    public static Task<JsonElement> RunAsync(
        BenchOptions options,
        string script,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    ) =>
        Measurement.RunAsync(
            options.Python,
            [Path.Combine(AppContext.BaseDirectory, "peers", script), .. arguments],
            OneThread,
            cancellationToken
        );
}
