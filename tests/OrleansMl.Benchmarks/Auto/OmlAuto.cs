using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Benchmarks.Auto;

/// <summary>Runs <c>oml auto</c> on a training file, and scores the served model on test rows that the cluster has never seen.</summary>
internal static class OmlAuto
{
    private const int LatencyCalls = 101;
    private const int RowsPerRequest = 50;

    public static async Task<AutoResult> RunAsync(
        BenchSilo silo,
        AutoTable table,
        int budget,
        int warmUpCalls,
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
        var (rows, predictions, score) = await TestAsync(model, table, cancellationToken);

        var accepted = rows.Where((_, i) => predictions[i] is not null).ToList();
        List<double> latencies = [];
        for (var call = 0; call < warmUpCalls + LatencyCalls; call++)
        {
            started = Stopwatch.GetTimestamp();
            await model.PredictAsync(accepted[call % accepted.Count], cancellationToken);
            latencies.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
        }

        return new AutoResult(score, seconds, BenchRow.Median(latencies[warmUpCalls..]))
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

    /// <summary>Predicts a table's test rows with a served model.</summary>
    public static async Task<(
        List<Dictionary<string, object?>> Rows,
        List<string?> Predictions,
        double Score
    )> TestAsync(IModelClient model, AutoTable table, CancellationToken cancellationToken)
    {
        var signature = await model.GetSignatureAsync(cancellationToken);
        var (rows, truths) = table.ReadTest([
            .. signature.Inputs.Select(input => input.Column ?? input.Name),
        ]);
        List<string?> predictions = [];
        foreach (var chunk in rows.Chunk(RowsPerRequest))
            predictions.AddRange(await PredictAsync(model, chunk, cancellationToken));
        return (rows, predictions, table.Score(predictions, truths));
    }

    /// <summary>Returns null for a row that the model rejects, such as one with a missing value in a column that had none in training.</summary>
    private static async Task<List<string?>> PredictAsync(
        IModelClient model,
        Dictionary<string, object?>[] rows,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var response = await model.PredictAsync(rows, cancellationToken);
            return
            [
                .. response.Predictions.Select(row =>
                    row.Label ?? FormattableString.Invariant($"{row.Value}")
                ),
            ];
        }
        catch (OrleansMlException error)
            when (error.Message.Contains("is missing", StringComparison.Ordinal))
        {
            if (rows.Length == 1)
                return [null];

            var half = rows.Length / 2;
            return
            [
                .. await PredictAsync(model, rows[..half], cancellationToken),
                .. await PredictAsync(model, rows[half..], cancellationToken),
            ];
        }
    }
}
