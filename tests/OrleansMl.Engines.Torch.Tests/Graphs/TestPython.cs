using System.Diagnostics;
using OrleansMl.Engines.Torch.Tests.Native;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>The interpreter that <c>scripts/python-env</c> would pick: the one that <c>OML_PYTHON</c> names, or the checkout's own.</summary>
internal static class TestPython
{
    private static readonly string Interpreter = Environment.GetEnvironmentVariable("OML_PYTHON")
        is { Length: > 0 } named
        ? named
        : Path.Combine(RepositoryRoot.Path, "artifacts", "python", "bin", "python");

    /// <summary>Returns the folder of the first package; null if one of the packages is missing.</summary>
    public static string? FindPackages(params string[] packages)
    {
        const string Script = """
            import importlib.util, sys
            found = [importlib.util.find_spec(name) for name in sys.argv[1:]]
            print(found[0].submodule_search_locations[0] if all(found) else "")
            """;
        var exists = !Path.IsPathRooted(Interpreter) || File.Exists(Interpreter);
        return exists && Run(["-c", Script, .. packages]).Trim() is { Length: > 0 } folder
            ? folder
            : null;
    }

    /// <summary>Runs Python on one thread, and returns what it prints.</summary>
    public static string Run(IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(Interpreter, ["-B", .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["OMP_NUM_THREADS"] = "1", ["HF_HUB_OFFLINE"] = "1" },
        };
        using var python = Process.Start(start)!;
        var errors = python.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = python.StandardOutput.ReadToEnd();
        python.WaitForExit();
        Assert.True(python.ExitCode == 0, errors.GetAwaiter().GetResult());
        return output;
    }
}
