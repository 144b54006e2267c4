using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary><c>scripts/cluster</c> on a folder of its own: what operators use is what the tests use.</summary>
internal sealed class ClusterScript(string folder, string siloArguments)
{
    public static string Root { get; } = FindRoot();

    /// <summary>What these tests, and with them the silo and its worker, were built as.</summary>
    public static string Configuration { get; } =
        typeof(ClusterScript)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(metadata => metadata.Key == "Configuration")
            .Value!;

    public string Folder => folder;

    /// <summary>Additional environment variables for the script and the silos that it starts.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>The built checkout whose silos the script starts.</summary>
    public string Checkout { get; set; } = Root;

    /// <summary>Runs a command and returns its output.</summary>
    /// <exception cref="InvalidOperationException">It failed; the message holds what it printed.</exception>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Combine(Root, "scripts", "cluster"), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment["OML_CLUSTER_DIR"] = folder;
        start.Environment["OML_CLUSTER_ARGS"] = siloArguments;
        start.Environment["OML_CLUSTER_CHECKOUT"] = Checkout;
        start.Environment["OML_CONFIGURATION"] = Configuration;
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode == 0
            ? await output
            : throw new InvalidOperationException(
                $"scripts/cluster {string.Join(' ', arguments)} ended with {process.ExitCode}: {await output}{await errors}"
            );
    }

    public int ProcessId(string silo) =>
        int.Parse(File.ReadAllText(Path.Combine(folder, silo, "pid")).Trim());

    /// <summary>The silo's base address, the same from start to start.</summary>
    public Uri Url(string silo) =>
        new($"http://127.0.0.1:{File.ReadAllText(Path.Combine(folder, silo, "port")).Trim()}");

    public string ConnectionString() => File.ReadAllText(Path.Combine(folder, "connection")).Trim();

    public string Log(string silo)
    {
        using var reader = new StreamReader(
            new FileStream(
                Path.Combine(folder, silo, "log"),
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite
            )
        );
        return reader.ReadToEnd();
    }

    private static string FindRoot([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", "..", ".."));
}
