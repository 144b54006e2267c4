using System.Text.Json;
using OrleansMl.Core.Training;

namespace OrleansMl.Benchmarks.Training;

/// <summary>
/// Times the default linear model and the default trees on each table's first split, against scikit-learn and LightGBM. Our CPU time is
/// that of the whole training, with its checks, evaluation and export. A peer's is that of its preprocessing and its fit.
/// </summary>
internal static class FitTimePart
{
    private const double AllowedSeconds = 1;
    private const double AllowedFactor = 2;

    private static readonly (string Name, string Config)[] Models =
    [
        ("linear", ""),
        ("trees", "model_type: trees"),
    ];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        List<Dictionary<string, string>> tables,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var problem = await PythonPeer.FindProblemAsync(
            options,
            ["pandas", "sklearn", "lightgbm"],
            cancellationToken
        );
        if (problem is not null)
            return [BenchRow.Skipped("training times", problem)];

        var folder = TablesBench.Seeds(options)[0];
        // Loads the libraries and compiles the code, as the peers' imports do.
        await TrainAsync(tables[0]);

        List<Fit> fits = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            var peers = await PythonPeer.RunAsync(
                options,
                "tables_fit.py",
                [Path.Combine(options.Data, "tables.tsv"), folder],
                cancellationToken
            );
            foreach (var table in tables)
            {
                foreach (var (model, ours) in Models.Zip(await TrainAsync(table)))
                {
                    var name = $"{table["name"]}, {model.Name}";
                    fits.Add(new Fit(name, ours.Seconds, ours.Outcome, peers.GetProperty(name)));
                }
            }
        }

        var rows = fits.GroupBy(fit => fit.Name).Select(rounds => Compare([.. rounds])).ToList();
        var worst = rows.MaxBy(row => row.Ours / LimitOf(row.Peer!.Value))!;
        return [.. rows, worst with { Name = $"worst: {worst.Name}" }];

        Task<List<(TrainingOutcome Outcome, double Seconds)>> TrainAsync(
            Dictionary<string, string> table
        ) =>
            TablesBench.TimeAsync(
                table["name"],
                TablesBench.JoinedLines(Path.Combine(folder, table["name"])),
                table["target"],
                "all",
                Models.Select(model => model.Config),
                cancellationToken
            );
    }

    private static double LimitOf(double peerSeconds) =>
        AllowedSeconds + (AllowedFactor * peerSeconds);

    private static BenchRow Compare(List<Fit> rounds)
    {
        var row = BenchRow.Against(
            rounds[0].Name,
            "CPU s",
            rounds.ConvertAll(fit => fit.Seconds),
            rounds.ConvertAll(fit => fit.Peer.GetProperty("seconds").GetDouble()),
            largerIsBetter: false
        );

        var limit = LimitOf(row.Peer!.Value);
        var metric = rounds[0].Peer.GetProperty("metric").GetString()!;
        var ours = rounds[0].Outcome.Evaluations.Single(scores => scores.Split == "test").Metrics[
            metric
        ];
        var peer = rounds[0].Peer.GetProperty("loss").GetDouble();
        return row with
        {
            Goal = FormattableString.Invariant($"≤ {limit:0.00}"),
            Met = row.Ours <= limit,
            Note = FormattableString.Invariant($"test {metric} {ours:G5}, peer {peer:G5}"),
        };
    }

    private sealed record Fit(
        string Name,
        double Seconds,
        TrainingOutcome Outcome,
        JsonElement Peer
    );
}
