using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Updates.Values;

namespace OrleansMl.Federated.Submission;

/// <summary>Imports the synthetic rows of a job's statistics, in the way that an application would.</summary>
internal static class StatisticsDataset
{
    private const int CommandIdLength = 32;

    /// <summary>Submits the import unless it exists. Returns the new version, or null while it is importing.</summary>
    /// <param name="task">The import's ID from an earlier call, or null.</param>
    public static async Task<(string Task, DatasetVersionId? Version)> AdvanceAsync(
        IGrainFactory grains,
        FederatedSpec spec,
        FederatedStatistics statistics,
        string? task,
        CancellationToken cancellationToken
    )
    {
        var import = grains.GetGrain<IDatasetImportGrain>(spec.Statistics!.Dataset!);

        // No status has this revision, so the call returns at once.
        var status = task is null
            ? await SubmitAsync(import, spec.Name, statistics, cancellationToken)
            : await import.WaitAsync(task, seen: -1, cancellationToken);
        return (status.TaskId, status.Manifest?.Id);
    }

    private static async Task<DatasetImportStatus> SubmitAsync(
        IDatasetImportGrain import,
        string job,
        FederatedStatistics statistics,
        CancellationToken cancellationToken
    )
    {
        var rows = await DedicatedThread.RunAsync(
            () => Encoding.UTF8.GetBytes(SyntheticRows.ToJsonLines(statistics)),
            cancellationToken
        );
        List<ArtifactId> chunks = [];
        foreach (var chunk in rows.Chunk(IDatasetImportGrain.MaxChunkBytes))
            chunks.Add(await import.UploadAsync(chunk, cancellationToken));

        var options = new DatasetImportOptions
        {
            CommandId = Convert.ToHexStringLower(
                SHA256.HashData([.. Encoding.UTF8.GetBytes(job), .. rows])
            )[..CommandIdLength],
            ColumnKinds = statistics.Columns.ToDictionary(
                static each => each.Column.Name,
                static each => KindOf(each.Column)
            ),
        };
        return await import.SubmitAsync(
            [new UploadedFile { Name = "synthetic.jsonl", Chunks = chunks }],
            options,
            cancellationToken
        );
    }

    private static ColumnKind KindOf(StatisticsColumn column)
    {
        if (column.Min is not null)
            return ColumnKind.Number;

        var values = column.Values.ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var (no, yes) in BooleanText.Pairs)
            if (values.SetEquals([no, yes]))
                return ColumnKind.Boolean;

        return values.SetEquals(["0", "1"]) ? ColumnKind.Integer : ColumnKind.Text;
    }
}
