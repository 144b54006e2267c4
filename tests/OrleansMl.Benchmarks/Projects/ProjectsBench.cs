using System.Globalization;
using System.Text.Json;
using OrleansMl.Cases.Tests.Documentation;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Benchmarks.Projects;

/// <summary>
/// Runs the tutorials as printed, with API keys on, and checks their scores against pandas and LightGBM on later, unseen rows.
/// <c>--data</c> is the output of examples/projects/prepare.R, <c>--reference</c> a Python with pandas, LightGBM and scikit-learn,
/// and <c>--more</c> optionally the name of one project.
/// </summary>
internal static class ProjectsBench
{
    private const string Metric = "roc_auc";
    private const double AllowedShortfall = 0.01;

    private static readonly (string Name, string Page, string Model)[] Projects =
    [
        ("flights", "flight-delays.md", "flights-late"),
        ("visits", "repeated-entities.md", "visits-died"),
        ("samples", "rare-class.md", "samples-risk"),
    ];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (!File.Exists(Path.Combine(options.Data, "flights.csv")))
            return BenchReport.Skipped(
                "projects",
                $"{options.Data} has no flights.csv; run examples/projects/prepare.R and name its folder with --data"
            );

        await using var shell = new TutorialShell(
            Directory.GetCurrentDirectory(),
            Path.GetFullPath("src/OrleansMl.Cli/bin/Release/net11.0/oml.dll")
        );
        await shell.RunAsync(
            $"cp -R {TutorialShell.Quote(Path.GetFullPath(options.Data))}/. .",
            cancellationToken
        );
        await shell.StartSiloAsync(cancellationToken);

        var rows = new List<BenchRow>();
        foreach (
            var (name, page, model) in Projects.Where(p =>
                options.More is "" || options.More == p.Name
            )
        )
        {
            var output = await shell.RunAsync(shell.ReadCommands(page), cancellationToken);
            await Console.Error.WriteLineAsync(output, CancellationToken.None);

            rows.AddRange(
                await CompareAsync(
                    shell,
                    name,
                    model,
                    options.Reference ?? "python3",
                    cancellationToken
                )
            );
            if (name == "flights")
                rows.AddRange(await CheckOutcomesAsync(shell, cancellationToken));
        }
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }

    private static async Task<BenchRow[]> CompareAsync(
        TutorialShell shell,
        string project,
        string model,
        string python,
        CancellationToken cancellationToken
    )
    {
        var script = Path.Combine(AppContext.BaseDirectory, "peers", "projects.py");
        var later = await ReadAsync<Dictionary<string, double>>(
            shell,
            $"{TutorialShell.Quote(python)} {TutorialShell.Quote(script)} {project}",
            cancellationToken
        );

        // The later versions of the flights' model are updates that have learned the later rows.
        var reference = project == "flights" ? "1" : "latest";
        var version = await ReadAsync<ModelVersionSnapshot>(
            shell,
            $"oml model show {model}@{reference} --json",
            cancellationToken
        );

        // The last evaluation is the one that the run reports: on test rows, or else cross-validated.
        var reported = version.Evaluations[^1];
        var interval = reported.ConfidenceIntervals[Metric];
        var (ours, peer) = (later["ours"], later["peer"]);
        return
        [
            new(
                $"{project}: reported ({reported.Split}); later rows",
                Metric,
                reported.Metrics[Metric],
                ours,
                null,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"within {interval.Low:0.000} to {interval.High:0.000}"
                ),
                ours >= interval.Low && ours <= interval.High
            ),
            new(
                $"{project}: later rows; LightGBM",
                Metric,
                ours,
                peer,
                null,
                "peer − 0.01",
                ours >= peer - AllowedShortfall
            ),
        ];
    }

    /// <summary>Each replayed flight must be one row, and the last cycle must hold the planted fault back.</summary>
    private static async Task<BenchRow[]> CheckOutcomesAsync(
        TutorialShell shell,
        CancellationToken cancellationToken
    )
    {
        var status = await ReadAsync<RetrainingStatus>(
            shell,
            "oml model retrain flights-late --status --json",
            cancellationToken
        );
        var rows = status.Rows + status.HeldRows;
        var expected = CountRows("flights-later.csv") + CountRows("kilometres.csv");
        var isHeld =
            status.Summary.Contains("'distance'", StringComparison.Ordinal)
            && !status.Summary.Contains("Added", StringComparison.Ordinal);
        return
        [
            new(
                "flights: rows of outcomes",
                "rows",
                rows,
                expected,
                null,
                "equal",
                rows == expected
            ),
            new(
                "flights: planted unit change held back",
                "months",
                isHeld ? 1 : 0,
                null,
                null,
                "1",
                isHeld
            ),
        ];

        int CountRows(string file) => File.ReadLines(Path.Combine(shell.Folder, file)).Count() - 1;
    }

    private static async Task<T> ReadAsync<T>(
        TutorialShell shell,
        string command,
        CancellationToken cancellationToken
    ) =>
        JsonSerializer.Deserialize<T>(
            await shell.RunAsync(command, cancellationToken),
            ContractsJson.Options
        )!;
}
