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

    /// <summary>Applies changes in the order of their keys, which avoids deadlocks.</summary>
    public static async Task ApplyAsync(
        DbConnection connection,
        string model,
        IEnumerable<QualityChange> changes,
        CancellationToken cancellationToken
    )
    {
        var byKey = changes
            .GroupBy(change => change.Key)
            .OrderBy(same => (same.Key.Kind, same.Key.Period, same.Key.Part, same.Key.Version))
            .ThenBy(same => same.Key.Reference, StringComparer.Ordinal);
        foreach (var same in byKey)
        {
            var row = Of(model, same.Key);
            var sums = await row.LockAsync(connection, cancellationToken);
            foreach (var change in same)
                change.ApplyTo(sums);
            await row.WriteAsync(connection, sums, cancellationToken);
        }
    }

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

    public static MetricSums Parse(string json) =>
        DatabaseText.Parse<Stored>(json).Sums ?? DatabaseText.Parse<QualityCounters>(json).ToSums();

    /// <summary>Creates the row or locks it until the commit, and returns its statistics.</summary>
    public async Task<MetricSums> LockAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        var columns = string.Join(", ", key.Select(part => part.Column));
        var values = string.Join(", ", key.Select(part => $"@{part.Column}"));
        var stored = await connection.QueryAsync(
            $"INSERT INTO {table} ({columns}, tally) VALUES ({values}, '{{}}') ON CONFLICT ({columns}) DO UPDATE SET tally = {table}.tally RETURNING tally",
            row => Parse(row.GetString(0)),
            cancellationToken,
            key
        );
        return stored[0];
    }

    /// <summary>Writes the statistics, or deletes the row if they are empty.</summary>
    public Task<int> WriteAsync(
        DbConnection connection,
        MetricSums sums,
        CancellationToken cancellationToken
    )
    {
        var where = string.Join(" AND ", key.Select(part => $"{part.Column} = @{part.Column}"));
        return OutcomeSums.CountPredictions(sums) == 0
            ? connection.RunAsync($"DELETE FROM {table} WHERE {where}", cancellationToken, key)
            : connection.RunAsync(
                $"UPDATE {table} SET tally = @tally WHERE {where}",
                cancellationToken,
                [.. key, ("tally", DatabaseText.Json(new Stored(sums.ToHistogram())))]
            );
    }

    /// <param name="Sums">Null in a new row, and in one that has only <see cref="QualityCounters"/>.</param>
    private sealed record Stored(MetricSums? Sums = null);
}
