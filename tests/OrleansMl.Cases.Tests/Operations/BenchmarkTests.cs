using System.Diagnostics;
using System.Text.RegularExpressions;
using OrleansMl.Cases.Tests.Documentation;

namespace OrleansMl.Cases.Tests.Operations;

/// <summary>Runs the benchmark program, which the solution's build provides, at its smallest scale.</summary>
public sealed partial class BenchmarkTests
{
    private const int GoalsMet = 0;
    private const int GoalMissedOrSkipped = 1;

    [Fact]
    public async Task Every_benchmark_runs_to_its_end_at_a_tiny_size()
    {
        var registered = await ListBenchmarksAsync();

        // Without a Python, comparisons with Python peers are skipped on every machine alike.
        var (exitCode, output, errors) = await RunAsync(
            "all",
            "--scale",
            "0.001",
            "--python",
            "none"
        );

        Assert.True(
            exitCode is GoalsMet or GoalMissedOrSkipped,
            $"Exit code {exitCode}.\n{output}\n{errors}"
        );
        Assert.Equal(
            registered,
            ReportWithRows().Matches(output).Select(report => report.Groups["name"].Value)
        );
    }

    [Fact]
    public async Task The_script_lists_every_benchmark()
    {
        var script = await File.ReadAllTextAsync(
            Path.Combine(DocumentedWorld.Root(), "scripts", "bench"),
            TestContext.Current.CancellationToken
        );

        Assert.Equal((await ListBenchmarksAsync()).Order(), NamesIn(script).Order());
    }

    private static async Task<string[]> ListBenchmarksAsync() => NamesIn((await RunAsync()).Errors);

    private static string[] NamesIn(string usage) =>
        Assert.Single(Usage().Matches(usage)).Groups["names"].Value.Split('|');

    private static async Task<(int ExitCode, string Output, string Errors)> RunAsync(
        params string[] arguments
    )
    {
        var (root, token) = (DocumentedWorld.Root(), TestContext.Current.CancellationToken);
        var program = Path.Combine(
            root,
            "tests/OrleansMl.Benchmarks/bin/Release/net11.0/OrleansMl.Benchmarks"
        );
        Assert.SkipUnless(
            File.Exists(program),
            "The benchmarks need a Release build of the solution."
        );

        using var process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                WorkingDirectory = root,
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        await using var kill = token.Register(() => process.Kill(entireProcessTree: true));
        var (output, errors) = (
            process.StandardOutput.ReadToEndAsync(token),
            process.StandardError.ReadToEndAsync(token)
        );
        await process.WaitForExitAsync(token);
        return (process.ExitCode, await output, await errors);
    }

    [GeneratedRegex(@"scripts/bench (?<names>[a-z|-]+)\|all ")]
    private static partial Regex Usage();

    // A title, the table's header and at least one row.
    [GeneratedRegex(@"^(?<name>[a-z-]+) on .*\n +unit +ours .*\n\S", RegexOptions.Multiline)]
    private static partial Regex ReportWithRows();
}
