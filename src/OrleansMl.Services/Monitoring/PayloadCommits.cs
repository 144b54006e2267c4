using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Commits batches of logged requests as dataset versions, one shard per batch. Appends to the latest version if the schema matches and it has
/// capacity; otherwise starts from scratch.
/// </summary>
internal sealed class PayloadCommits(
    IGrainFactory grains,
    IDatasetShardWriter? writer = null,
    Suppressions? suppressions = null
)
{
    /// <summary>Precedes the model's name in the source of a log's versions.</summary>
    public const string SourcePrefix = DatasetSources.Requests;

    // A manifest lists every shard and must fit in a message.
    private const int MaxShards = 1_000;

    // Other silos append to the same dataset, so each attempt rereads it.
    private const int MaxAttempts = 5;

    public async Task WriteAsync(PayloadPart part, CancellationToken cancellationToken)
    {
        if (writer is null)
            throw new InvalidInputException(
                "This process cannot write dataset files, because it has no dataset writer."
            );
        using var writes = new ArtifactWriteScope();

        var erased = suppressions is null
            ? null
            : await suppressions.FindAsync(part.Dataset, cancellationToken);
        var version = erased is null
            ? null
            : await grains
                .GetGrain<IModelVersionGrain>($"{part.Table.Version}")
                .GetAsync(cancellationToken);
        var inputs = version is null ? [] : PackedInputs.Expand(version.Signature).Inputs;
        var rows = part.Table.ToBatch(
            erased is null
                ? null
                : schema => new RowEraser(erased, LoggedColumns.Rename(schema, inputs))
        );
        if (rows.Rows == 0)
            return;

        var written = await writer.WriteAsync(part.Table.Schema, rows, cancellationToken);
        var dataset = grains.GetGrain<IDatasetGrain>(part.Dataset);
        for (var attempt = 1; ; attempt++)
        {
            var there = await dataset.GetAsync(cancellationToken);
            if (there is not null)
                await DatasetVersionPruner.DeleteAsync(
                    dataset,
                    there,
                    part.Policy.KeptVersions,
                    cancellationToken
                );
            try
            {
                await dataset.CommitAsync(Commit(part, written, there?.Latest), cancellationToken);
                return;
            }
            catch (ConflictException) when (attempt < MaxAttempts)
            {
                // Another silo committed first.
            }
        }
    }

    private static DatasetCommit Commit(
        PayloadPart part,
        WrittenShard written,
        DatasetManifest? latest
    )
    {
        var parent =
            latest is not null
            && latest.Rows + written.Shard.Rows <= part.Policy.MaxRows
            && latest.Shards.Count < MaxShards
            && SameColumns(latest.Schema, written.Schema)
                ? latest
                : null;
        return new DatasetCommit
        {
            // Rows identify their requests, so every batch has a unique hash.
            CommandId = $"payloads/{written.Shard.Artifact.Hex}",
            AppendTo = parent?.Id.Version,
            ParentErasedAt = parent?.ErasedAt,
            Schema = parent is null
                ? written.Schema
                : DatasetSchemas.Append(parent, written.Schema),
            NewShards = [written.Shard],
            Splits = new SplitPolicy(),
            Statistics = parent is null
                ? written.Statistics
                : DatasetStatistics.Combine(
                    parent.Statistics,
                    written.Statistics,
                    new StatisticsLimits()
                ),
            Source = SourcePrefix + part.Model,
        };
    }

    private static bool SameColumns(
        IReadOnlyList<DatasetColumn> a,
        IReadOnlyList<DatasetColumn> b
    ) =>
        a.Count == b.Count
        && a.Zip(b)
            .All(pair =>
                pair.First.Name == pair.Second.Name
                && pair.First.Kind == pair.Second.Kind
                && pair.First.Shape.SequenceEqual(pair.Second.Shape)
            );
}
