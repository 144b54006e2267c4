using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage;

namespace OrleansMl.Benchmarks.Tracking;

/// <summary>Writes the same finished runs, with 10 parameters, 5 metrics and 2 tags, directly into either server's default experiment.</summary>
internal static class SeededRuns
{
    public static async Task WriteToSiloAsync(string dataFolder, int count, CancellationToken token)
    {
        var options = new StorageOptions();
        options.Database.ConnectionString = $"Data Source={Path.Combine(dataFolder, "oml.db")}";
        options.Artifacts.Path = Path.Combine(dataFolder, "artifacts");
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(options)
            .BuildServiceProvider();

        var store = services.GetRequiredService<ITrackingStore>();
        foreach (var chunk in Generate(count).Chunk(2000))
            await Task.WhenAll(
                chunk.Select(run => store.CreateRunAsync(run.Info, run.Batch, token))
            );
    }

    public static async Task WriteToMlflowAsync(string database, int count, CancellationToken token)
    {
        await using var connection = new SqliteConnection($"Data Source={database};Pooling=false");
        await connection.OpenAsync(token);
        await using var transaction = await connection.BeginTransactionAsync(token);

        foreach (var (run, batch) in Generate(count))
        {
            await InsertAsync(
                "runs (run_uuid, name, source_type, user_id, status, start_time, lifecycle_stage, artifact_uri, experiment_id)",
                run.Id,
                run.Name,
                "UNKNOWN",
                "",
                "FINISHED",
                run.StartTime,
                "active",
                run.ArtifactUri,
                0
            );
            foreach (var (key, value) in batch.Params)
                await InsertAsync("params (run_uuid, key, value)", run.Id, key, value);
            foreach (var (key, value) in batch.Tags)
                await InsertAsync("tags (run_uuid, key, value)", run.Id, key, value);
            foreach (var metric in batch.Metrics)
            {
                foreach (var table in (string[])["metrics", "latest_metrics"])
                    await InsertAsync(
                        $"{table} (run_uuid, key, value, timestamp, step, is_nan)",
                        run.Id,
                        metric.Key,
                        metric.Value,
                        metric.Timestamp,
                        metric.Step,
                        0
                    );
            }
        }
        await transaction.CommitAsync(token);

        async Task InsertAsync(string target, params object[] values)
        {
            await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // The text is this class's own; values go through parameters.
            command.CommandText =
                $"INSERT INTO {target} VALUES ({string.Join(", ", values.Select((_, i) => $"@v{i}"))})";
#pragma warning restore CA2100
            command.Parameters.AddRange(
                values.Select((value, i) => new SqliteParameter($"@v{i}", value))
            );
            await command.ExecuteNonQueryAsync(token);
        }
    }

    private static IEnumerable<(TrackedRunInfo Info, RunBatch Batch)> Generate(int count)
    {
        var random = new Random(1);
        for (var i = 0; i < count; i++)
        {
            var id = Convert.ToHexStringLower(SHA256.HashData(BitConverter.GetBytes(i)))[..32];
            var info = new TrackedRunInfo
            {
                Id = id,
                ExperimentId = 0,
                Project = ProjectSnapshot.DefaultName,
                Name = $"run {i}",
                ArtifactUri = $"mlflow-artifacts:/0/{id}/artifacts",
                Status = TrackedRunStatus.Finished,
                StartTime = 1_700_000_000_000 + (1000L * i),
            };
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
}
