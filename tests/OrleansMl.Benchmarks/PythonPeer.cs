using System.ComponentModel;
using System.Diagnostics;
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

    /// <summary>Returns why the Python of <c>--python</c> cannot run a peer that needs these modules, or null if it can.</summary>
    public static async Task<string?> FindProblemAsync(
        BenchOptions options,
        IReadOnlyList<string> modules,
        CancellationToken cancellationToken
    )
    {
        const string Script = """
            import importlib.util, json, sys
            print(json.dumps({"missing": [name for name in sys.argv[1:] if not importlib.util.find_spec(name)]}))
            """;
        string[] missing;
        try
        {
            var result = await Measurement.RunAsync(
                options.Python,
                ["-c", Script, .. modules],
                OneThread,
                cancellationToken
            );
            missing = result.GetProperty("missing").Deserialize<string[]>()!;
        }
        catch (Win32Exception)
        {
            missing = [.. modules];
        }

        return missing.Length == 0
            ? null
            : $"name a Python that has {string.Join(", ", missing)} with --python (got '{options.Python}')";
    }

    /// <summary>Starts a script that reads requests from its input.</summary>
    public static Process Start(BenchOptions options, string script, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(options.Python, [PathOf(script), .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in OneThread)
            start.Environment[name] = value;
        return Process.Start(start)!;
    }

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
            [PathOf(script), .. arguments],
            OneThread,
            cancellationToken
        );

    private static string PathOf(string script) =>
        Path.Combine(AppContext.BaseDirectory, "peers", script);
}
