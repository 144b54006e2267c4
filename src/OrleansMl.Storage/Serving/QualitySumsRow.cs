using System.Data.Common;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Serving;

/// <summary>The row that holds the statistics under one <see cref="SumsKey"/>.</summary>
internal sealed class QualitySumsRow(string table, params (string Column, object? Value)[] key)
{
    public static QualitySumsRow Of(string model, SumsKey key) =>
        key.Kind switch
        {
            SumsKind.Experiment => new(
                "oml_quality_experiment",
                ("model", model),
                ("experiment", key.Period),
                ("version", (long)key.Version)
            ),
            SumsKind.Arrival => new(
                "oml_quality_window",
                ("model", model),
                ("window_seconds", (long)key.Part),
                ("window_begin", key.Period),
                ("version", (long)key.Version),
                ("reference", key.Reference)
            ),
            _ => new(
                "oml_quality_sums",
                ("model", model),
                ("kind", NameOf(key.Kind)),
                ("period", key.Period),
                ("part", (long)key.Part),
                ("version", (long)key.Version)
            ),
        };

    /// <summary>Returns the stored name of a kind.</summary>
    public static string NameOf(SumsKind kind) =>
        kind switch
        {
            SumsKind.Step => "step",
            SumsKind.StepValues => "step_values",
            SumsKind.Prediction => "prediction",
            _ => throw new ArgumentOutOfRangeException(
                nameof(kind),
                kind,
                "This kind has a table of its own."
            ),
        };

    /// <summary>Applies changes in two batches of statements. It locks the rows in the order of their keys, which avoids deadlocks.</summary>
    /// <param name="mayPack">Whether no silo of release 0.8.0 can run, which would miss <see cref="PackedScores"/>.</param>
    public static async Task ApplyAsync(
        Func<IReadOnlyList<SqlStatement>, Task> run,
        string model,
        IEnumerable<QualityChange> changes,
        bool mayPack
    )
    {
        var byKey = changes
            .GroupBy(change => change.Key)
            .OrderBy(same => (same.Key.Kind, same.Key.Period, same.Key.Part, same.Key.Version))
            .ThenBy(same => same.Key.Reference, StringComparer.Ordinal)
            .ToList();
        if (byKey.Count == 0)
            return;

        var rows = byKey.ConvertAll(same => Of(model, same.Key));
        List<MetricSums> sums = [];
        await run(rows.ConvertAll(row => row.Lock(sums.Add)));
        foreach (var (same, stored) in byKey.Zip(sums))
        {
            foreach (var change in same)
                change.ApplyTo(stored);
        }

        await run([.. rows.Zip(sums, (row, changed) => row.Write(changed, mayPack))]);
    }

    /// <summary>The same for infrequent writes.</summary>
    public static Task ApplyAsync(
        DbConnection connection,
        string model,
        IEnumerable<QualityChange> changes,
        CancellationToken cancellationToken
    ) =>
        ApplyAsync(
            batch => SqlStatement.RunAsync(connection, batch, canPrepare: false, cancellationToken),
            model,
            changes,
            mayPack: false
        );

    public static async Task<IReadOnlyList<StepSums>> ReadStepsAsync(
        Database database,
        string model,
        SumsKind kind,
        long experiment,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read a canary's outcomes",
            "SELECT part, version, tally FROM oml_quality_sums WHERE model = @model AND kind = @kind AND period = @experiment ORDER BY part, version",
            row => new StepSums(
                (int)row.GetInt64(0),
                (int)row.GetInt64(1),
                Parse(row.GetString(2))
            ),
            cancellationToken,
            ("model", model),
            ("kind", NameOf(kind)),
            ("experiment", experiment)
        );

    public static MetricSums Parse(string json)
    {
        var (scores, sums) = DatabaseText.Parse<Stored>(json);
        if (sums is null)
            return DatabaseText.Parse<QualityCounters>(json).ToSums();

        if (scores is not null)
            PackedScores.AddTo(sums, scores);
        return sums;
    }

    /// <summary>Creates the row or locks it until the commit, and reads its statistics.</summary>
    private SqlStatement Lock(Action<MetricSums> onSums)
    {
        var columns = string.Join(", ", key.Select(part => part.Column));
        var values = string.Join(", ", key.Select(part => $"@{part.Column}"));
        return new(
            $"INSERT INTO {table} ({columns}, tally) VALUES ({values}, '{{}}') ON CONFLICT ({columns}) DO UPDATE SET tally = {table}.tally RETURNING tally",
            key
        )
        {
            OnRow = row => onSums(Parse(row.GetString(0))),
        };
    }

    /// <summary>Writes the statistics, or deletes the row if they are empty.</summary>
    private SqlStatement Write(MetricSums sums, bool mayPack)
    {
        var histogram = sums.ToHistogram();
        var stored = new Stored(mayPack ? PackedScores.Take(histogram) : null, histogram);
        var where = string.Join(" AND ", key.Select(part => $"{part.Column} = @{part.Column}"));
        return OutcomeSums.CountPredictions(sums) == 0
            ? new($"DELETE FROM {table} WHERE {where}", key)
            : new(
                $"UPDATE {table} SET tally = @tally WHERE {where}",
                [.. key, ("tally", DatabaseText.Json(stored))]
            );
    }

    /// <param name="Sums">Null in a new row, and in one that has only <see cref="QualityCounters"/>.</param>
    private sealed record Stored(byte[]? PackedScores = null, MetricSums? Sums = null);
}
