using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Benchmarks.Auto;

/// <summary>Runs <c>oml auto</c> on a training file, and scores the served model on test rows that the cluster has never seen.</summary>
internal static class OmlAuto
{
    private const int LatencyCalls = 101;
    private const int RowsPerRequest = 500;

    public static async Task<AutoResult> RunAsync(
        BenchSilo silo,
        AutoTable table,
        int budget,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        var output = await silo.OmlAsync(
            [
                "auto",
                $"{table.Stem}.train.csv",
                "--target",
                table.Target,
                "--budget",
                $"{budget}s",
                "--name",
                $"auto-{table.Name}",
                "--json",
            ],
            cancellationToken
        );
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        var work = JsonSerializer.Deserialize<WorkSnapshot>(output, ContractsJson.Options)!;
        var search = JsonSerializer.Deserialize<SearchState>(work.Result!, ContractsJson.Options)!;

        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var model = client.Model(search.Model);
        var (rows, truths) = table.ReadTest();
        List<string> predictions = [];
        foreach (var chunk in rows.Chunk(RowsPerRequest))
        {
            var response = await model.PredictAsync(chunk, cancellationToken);
            predictions.AddRange(
                response.Predictions.Select(row =>
                    row.Label ?? FormattableString.Invariant($"{row.Value}")
                )
            );
        }

        List<double> latencies = [];
        for (var call = 0; call < LatencyCalls; call++)
        {
            started = Stopwatch.GetTimestamp();
            await model.PredictAsync(rows[call % rows.Count], cancellationToken);
            latencies.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
        }

        return new AutoResult(table.Score(predictions, truths), seconds, BenchRow.Median(latencies))
        {
            Trials = search.Trials.Count(trial => trial.Folds > 0),
            UntriedFamilies = search.UntriedFamilies.Count,
            Rows = search.Rows,
            Members = string.Join(
                ", ",
                search.Chosen.Select(member =>
                    $"{member.Value} {search.Trials[member.Key - 1].Space}"
                )
            ),
        };
    }
}
