using System.Data.Common;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <summary>The row that holds the statistics of a quality window or of an experiment's version.</summary>
internal sealed class QualitySumsRow(string table, params (string Column, object? Value)[] key)
{
    public static QualitySumsRow OfWindow(
        string model,
        QualityPeriod window,
        int version,
        string reference
    ) =>
        new(
            "oml_quality_window",
            ("model", model),
            ("window_seconds", (long)window.Seconds),
            ("window_begin", window.Begin),
            ("version", (long)version),
            ("reference", reference)
        );

    public static QualitySumsRow OfExperiment(string model, long experiment, int version) =>
        new(
            "oml_quality_experiment",
            ("model", model),
            ("experiment", experiment),
            ("version", (long)version)
        );

    public static MetricSums Parse(string json) => DatabaseText.Parse<StoredQuality>(json).ToSums();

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
        return sums.Rows == 0
            ? connection.RunAsync($"DELETE FROM {table} WHERE {where}", cancellationToken, key)
            : connection.RunAsync(
                $"UPDATE {table} SET tally = @tally WHERE {where}",
                cancellationToken,
                [.. key, ("tally", DatabaseText.Json(StoredQuality.Of(sums)))]
            );
    }
}
