using System.Globalization;

namespace OrleansMl.Benchmarks;

/// <summary>The command line: <c>NAME[,NAME] [--rounds N] [--data DIR] [--reference FILE] [--more YAML]</c>, <c>all</c>, or a child process of a benchmark.</summary>
internal static class BenchCommand
{
    /// <summary>The argument that runs a measurement in a child process.</summary>
    public const string Child = "child";

    private const string All = "all";

    /// <returns>0: every goal is met. 1: one is missed or a measurement was skipped. 2: the command line is wrong. 3: a benchmark crashed.</returns>
    public static async Task<int> RunAsync(
        string[] args,
        Dictionary<string, Func<BenchOptions, CancellationToken, Task<BenchReport>>> benches,
        Dictionary<string, Func<string[], int>> children
    )
    {
        if (args is [Child, var name, .. var rest] && children.TryGetValue(name, out var child))
            return child(rest);
        if (Parse(args, benches.Keys) is not var (names, options))
        {
            await Console.Error.WriteLineAsync(
                $"Usage: scripts/bench {string.Join('|', benches.Keys)}|{All} [--rounds N (at least 1, {BenchOptions.LeastRounds} to count)] [--data DIR] [--reference FILE] [--more YAML] [--scale FRACTION] [--only PART] [--python PATH] [--keep DIR] [--installed DIR] [--baseline DIR]"
            );
            return 2;
        }
        using var stop = new CancellationTokenSource();
        Console.CancelKeyPress += (_, pressed) =>
        {
            pressed.Cancel = true;
            stop.Cancel();
        };
        await using var smokeTest = options.IsSmokeTest ? new SmokeTest(children) : null;
        if (smokeTest is not null)
        {
            options = smokeTest.Adapt(options);
            Console.WriteLine("Smoke test: sizes are reduced, and the results mean nothing.");
        }

        List<BenchRow> rows = [];
        foreach (var each in names)
        {
            var report = await MeasureAsync(each, benches[each], options, stop.Token);
            report.Print(each, Console.Out);
            if (smokeTest is null)
                Console.WriteLine($"Written to {report.Write(each)}");
            rows.AddRange(report.Rows);
        }

        if (rows.Exists(row => row.HasCrashed))
            return 3;
        return rows.TrueForAll(row => row.Met) ? 0 : 1;
    }

    /// <summary>Runs a benchmark. A crash becomes its report, so that the remaining benchmarks still run.</summary>
    private static async Task<BenchReport> MeasureAsync(
        string name,
        Func<BenchOptions, CancellationToken, Task<BenchReport>> bench,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await bench(options, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return new BenchReport(BenchReport.DescribeMachine(), [BenchRow.Crashed(name, error)]);
        }
    }

    private static (IReadOnlyList<string> Names, BenchOptions Options)? Parse(
        string[] args,
        IReadOnlyCollection<string> known
    )
    {
        if (args is not [var name, .. var rest])
            return null;

        string[] names = name == All ? [.. known] : name.Split(',');
        if (!names.All(known.Contains))
            return null;

        var options = new BenchOptions(BenchOptions.LeastRounds, BenchOptions.DefaultData);
        for (; rest is [var key, var value, .. var more]; rest = more)
        {
            if (
                key == "--rounds"
                && int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var n)
                && n > 0
            )
                options = options with { Rounds = n };
            else if (
                key == "--scale"
                && double.TryParse(value, CultureInfo.InvariantCulture, out var scale)
                && scale is >= BenchOptions.SmallestScale and <= 1
            )
                options = options with { Scale = scale };
            else if (key == "--data")
                options = options with { Data = value };
            else if (key == "--reference")
                options = options with { Reference = value };
            else if (key == "--more")
                options = options with { More = value };
            else if (key == "--only")
                options = options with { Only = value };
            else if (key == "--python")
                options = options with { Python = value };
            else if (key == "--installed")
                options = options with { Installed = value };
            else if (key == "--baseline")
                options = options with { Baseline = value };
            else if (key == "--keep")
                options = options with { Keep = Path.GetFullPath(value) };
            else
                return null;
        }
        return rest.Length > 0 ? null : (names, options);
    }
}
