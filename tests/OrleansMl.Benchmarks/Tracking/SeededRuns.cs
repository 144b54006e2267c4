using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage;

namespace OrleansMl.Benchmarks.Tracking;

/// <summary>Writes the same finished runs directly into either server's default experiment.</summary>
internal static class SeededRuns
{
    public static async Task WriteToSiloAsync(
        string dataFolder,
        IEnumerable<(TrackedRunInfo Info, RunBatch Batch)> runs,
        CancellationToken token
    )
    {
        var options = new StorageOptions();
        options.Database.ConnectionString = $"Data Source={Path.Combine(dataFolder, "oml.db")}";
        options.Artifacts.Path = Path.Combine(dataFolder, "artifacts");
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(options)
            .BuildServiceProvider();

        var store = services.GetRequiredService<ITrackingStore>();
        foreach (var chunk in runs.Chunk(2000))
            await Task.WhenAll(
                chunk.Select(run => store.CreateRunAsync(run.Info, run.Batch, token))
            );
    }

    public static async Task WriteToMlflowAsync(
        string database,
        IEnumerable<(TrackedRunInfo Info, RunBatch Batch)> runs,
        CancellationToken token
    )
    {
        await using var connection = new SqliteConnection($"Data Source={database};Pooling=false");
        await connection.OpenAsync(token);
        await using (var tuning = connection.CreateCommand())
        {
            tuning.CommandText = "PRAGMA cache_size = -400000";
            await tuning.ExecuteNonQueryAsync(token);
        }

        // The connection disposes its commands.
        Dictionary<string, SqliteCommand> commands = [];
        await using var transaction = await connection.BeginTransactionAsync(token);
        foreach (var (run, batch) in runs)
        {
            await InsertAsync(
                "runs (run_uuid, name, source_type, user_id, status, start_time, end_time, lifecycle_stage, artifact_uri, experiment_id)",
                run.Id,
                run.Name,
                "UNKNOWN",
                "",
                "FINISHED",
                run.StartTime,
                (object?)run.EndTime ?? DBNull.Value,
                "active",
                run.ArtifactUri,
                0
            );
            foreach (var (key, value) in batch.Params)
                await InsertAsync("params (run_uuid, key, value)", run.Id, key, value);
            foreach (var (key, value) in batch.Tags)
                await InsertAsync("tags (run_uuid, key, value)", run.Id, key, value);
            foreach (var metric in batch.Metrics)
                await InsertMetricAsync("metrics", run.Id, metric);
            foreach (var points in batch.Metrics.GroupBy(metric => metric.Key))
                await InsertMetricAsync(
                    "latest_metrics",
                    run.Id,
                    points.MaxBy(point => point.Step)!
                );
        }
        await transaction.CommitAsync(token);

        Task InsertMetricAsync(string table, string run, TrackedMetric metric) =>
            InsertAsync(
                $"{table} (run_uuid, key, value, timestamp, step, is_nan)",
                run,
                metric.Key,
                metric.Value,
                metric.Timestamp,
                metric.Step,
                0
            );

        Task InsertAsync(string target, params object[] values)
        {
            if (!commands.TryGetValue(target, out var command))
                commands[target] = command = PrepareInsert(connection, target, values.Length);

            foreach (var (i, value) in values.Index())
                command.Parameters[i].Value = value;
            return command.ExecuteNonQueryAsync(token);
        }
    }

    /// <summary>Returns the attributes of the run with a number.</summary>
    public static TrackedRunInfo InfoOf(int number, string name)
    {
        var id = Convert.ToHexStringLower(SHA256.HashData(BitConverter.GetBytes(number)))[..32];
        return new TrackedRunInfo
        {
            Id = id,
            ExperimentId = 0,
            Project = ProjectSnapshot.DefaultName,
            Name = name,
            ArtifactUri = $"mlflow-artifacts:/0/{id}/artifacts",
            Status = TrackedRunStatus.Finished,
            StartTime = 1_700_000_000_000 + (1000L * number),
        };
    }

    /// <summary>Generates runs with 10 parameters, 5 metrics and 2 tags.</summary>
    public static IEnumerable<(TrackedRunInfo Info, RunBatch Batch)> Generate(int count)
    {
        var random = new Random(1);
        for (var i = 0; i < count; i++)
        {
            var info = InfoOf(i, $"run {i}");
            var batch = new RunBatch
            {
                Params =
                [
                    .. Enumerable
                        .Range(0, 10)
                        .Select(p => KeyValuePair.Create($"p{p}", $"{random.Next(5 * (p + 1))}")),
                ],
                Metrics =
                [
                    .. Enumerable
                        .Range(0, 5)
                        .Select(m => new TrackedMetric(
                            $"m{m}",
                            random.NextDouble(),
                            info.StartTime,
                            0
                        )),
                ],
                Tags = [new(TrackingTags.RunName, info.Name), new("mlflow.user", "bench")],
            };
            yield return (info, batch);
        }
    }

    private static SqliteCommand PrepareInsert(
        SqliteConnection connection,
        string target,
        int columns
    )
    {
        var names = Enumerable.Range(0, columns).Select(i => $"@v{i}").ToList();
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // The text is this class's own; values go through parameters.
        command.CommandText = $"INSERT INTO {target} VALUES ({string.Join(", ", names)})";
#pragma warning restore CA2100
        command.Parameters.AddRange(names.Select(name => new SqliteParameter(name, value: null)));
        return command;
    }
}
