using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Datasets;

/// <summary>Validates dataset commits and manifests.</summary>
internal static class DatasetChecks
{
    private static readonly string[] Splits = ["train", "validation", "test"];

    /// <exception cref="InvalidInputException">The name is invalid.</exception>
    public static void CheckName(string name)
    {
        if (!ResourceName.IsValid(name))
            throw new InvalidInputException(
                $"'{name}' is not a dataset name: expected 1 to {ResourceName.MaxLength} characters. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
            );
    }

    /// <exception cref="InvalidInputException">The name or the commit is invalid.</exception>
    public static void Check(string name, DatasetCommit commit)
    {
        CheckName(name);
        CommandIds.Check(commit.CommandId);

        if (commit.Schema.Count == 0)
            throw new InvalidInputException($"dataset '{name}': its schema has no columns.");
        HashSet<string> names = [];
        foreach (var column in commit.Schema)
        {
            if (string.IsNullOrEmpty(column.Name) || !names.Add(column.Name))
                throw new InvalidInputException(
                    $"dataset '{name}': column names must be unique and not empty, got '{column.Name}'."
                );
            var rank = column.Kind switch
            {
                ColumnKind.Image => 3,
                ColumnKind.Vector => 1,
                ColumnKind.Tensor => Math.Max(1, column.Shape.Count),
                _ => 0,
            };
            if (
                column.Shape.Count != rank
                || column.Shape.Any(size =>
                    size < 1 && (size, column.Kind) is not (-1, ColumnKind.Tensor)
                )
            )
                throw new InvalidInputException(
                    $"dataset '{name}', column '{column.Name}': expected a shape with {rank} positive dimensions for type {column.Kind}, got [{string.Join(", ", column.Shape)}]."
                );
        }

        if (commit is { ParentShards: not null, AppendTo: null })
            throw new InvalidInputException(
                $"dataset '{name}': the request replaces the data files (shards) of an earlier version, but does not say which version."
            );
        if (commit.ImagePacks is null && DatasetSchemas.HasImageFiles(commit.Schema))
            throw new InvalidInputException(
                $"dataset '{name}': the new version has a column of image files, but lists no image packs."
            );
        if (commit is { NewShards: [] } and not { RevisesParent: true, ParentShards: [_, ..] })
            throw new InvalidInputException(
                $"dataset '{name}': the new version contains no shards (data files)."
            );
        foreach (var shard in commit.NewShards)
        {
            if (shard.Rows < 1 || shard.Bytes < 1)
                throw new InvalidInputException(
                    $"dataset '{name}', shard {shard.Artifact}: a shard must not be empty, got {shard.Rows} rows in {shard.Bytes} bytes."
                );
            if (
                shard.Runs is { } runs
                && (runs.Any(run => run.Rows < 1) || runs.Sum(run => run.Rows) != shard.Rows)
            )
                throw new InvalidInputException(
                    $"dataset '{name}', shard {shard.Artifact}: expected runs that are not empty and have {shard.Rows} rows in total, got {runs.Count} runs with {runs.Sum(run => run.Rows)} rows."
                );
        }

        foreach (var split in commit.Statistics)
        {
            if (!Splits.Contains(split.Split))
                throw new InvalidInputException(
                    $"dataset '{name}': expected statistics for the train, validation or test split, got '{split.Split}'."
                );
        }
    }

    /// <exception cref="InvalidInputException">The row counts of the splits and the shards differ.</exception>
    public static void CheckRows(DatasetManifest manifest)
    {
        var split = manifest.Statistics.Sum(statistics => statistics.Rows);
        if (split != manifest.Rows)
            throw new InvalidInputException(
                $"dataset '{manifest.Id.Name}': its shards have {manifest.Rows} rows in total, but its splits have {split} rows in total."
            );
    }

    /// <exception cref="InvalidInputException">The schemas differ.</exception>
    public static void CheckAppend(DatasetManifest parent, DatasetCommit commit)
    {
        CheckNotRewritten(parent, commit);
        if (commit is { RevisesParent: true, ParentShards: not null })
            return;

        if (
            commit.ParentShards is { } replaced
            && !JoinRuns(replaced).SequenceEqual(JoinRuns(parent.Shards))
        )
            throw new InvalidInputException(
                $"dataset {parent.Id}: the request must replace all {parent.Shards.Count} shards (data files) of this version. The new shards must have as many rows of each version, in the same order."
            );

        if (parent.Schema.Count != commit.Schema.Count)
            throw new InvalidInputException(
                $"dataset {parent.Id} has {parent.Schema.Count} columns, but the rows to append have {commit.Schema.Count}."
            );
        for (var i = 0; i < parent.Schema.Count; i++)
        {
            var stored = parent.Schema[i];
            var appended = commit.Schema[i];
            // No stored file has the old type once the commit replaces them all.
            var replacesAll = commit.Rewrites == parent.Shards.Count;
            var fits =
                stored.Kind == appended.Kind
                || DatasetSchemas.Widens(stored, appended)
                || replacesAll;
            // A tensor column reads vectors, and tensors of any length.
            var widensToTensor =
                stored.Kind is ColumnKind.Vector or ColumnKind.Tensor
                && appended.Kind is ColumnKind.Tensor;
            if (
                stored.Name != appended.Name
                || !(widensToTensor || (fits && stored.Shape.SequenceEqual(appended.Shape)))
            )
                throw new InvalidInputException(
                    $"dataset {parent.Id}, column {i + 1}: expected {DescribeColumn(stored)}, but the rows to append have {DescribeColumn(appended)}."
                );
        }
    }

    /// <summary>Checks a manifest's size. The lists that grow with the rows do not count.</summary>
    /// <exception cref="InvalidInputException">The manifest is too large.</exception>
    public static void CheckSize(DatasetManifest manifest, int maxBytes)
    {
        var counted = WithoutGrowingLists(manifest);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(counted, ContractsJson.Options).Length;
        if (bytes <= maxBytes)
            return;

        throw new InvalidInputException(
            $"dataset {manifest.Id}: the manifest, which describes the columns, is too large. Its JSON takes {bytes} bytes, and the limit is {maxBytes} bytes ({DatasetOptions.Section}:{nameof(DatasetOptions.MaxManifestBytes)}). Import fewer columns."
        );
    }

    /// <exception cref="ConflictException">The commit was computed from files and statistics that an erasure has replaced.</exception>
    public static void CheckNotRewritten(DatasetManifest? parent, DatasetCommit commit)
    {
        if (parent?.ErasedAt != commit.ParentErasedAt)
            throw new ConflictException(
                $"An erasure rewrote {parent?.Id} while the command was running; repeat the command."
            );
    }

    // A merge keeps the runs, but not the shards. A sync may change their sources.
    private static IReadOnlyList<RowRun> JoinRuns(IReadOnlyList<DatasetShard> shards) =>
        shards is [var first, ..]
            ? first.WithRuns(shards.GetRuns().Select(run => run with { Source = null })).GetRuns()
            : [];

    private static string DescribeColumn(DatasetColumn column) =>
        $"'{column.Name}' ({column.Kind}{(column.Shape.Count == 0 ? "" : $" [{string.Join(", ", column.Shape)}]")})";

    private static DatasetManifest WithoutGrowingLists(DatasetManifest manifest) =>
        manifest with
        {
            Shards = [],
            ImagePacks = null,
            Statistics = [.. manifest.Statistics.Select(WithoutValues)],
        };

    private static SplitStatistics WithoutValues(SplitStatistics split) =>
        split with
        {
            Columns = [.. split.Columns.Select(column => column with { Values = [] })],
        };
}
