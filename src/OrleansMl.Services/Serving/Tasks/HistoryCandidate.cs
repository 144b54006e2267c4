using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Services.Serving.Tasks;

/// <summary>A dataset version, stored or not, that a model might read its history from.</summary>
public sealed record HistoryCandidate(
    DatasetVersionId Id,
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<DatasetShard> Shards
)
{
    /// <summary>A dry run's number, which is higher than that of any stored version.</summary>
    private const int Uncommitted = 999_999_999;

    /// <summary>The files of a dry run; null for a stored version.</summary>
    internal ILocalArtifacts? Files { get; private init; }

    /// <summary>Restricts the rows to those that one version added; null for all rows.</summary>
    internal int? AddedIn { get; init; }

    /// <summary>The version that the later ones up to this one were appended to.</summary>
    internal int Root => Shards.GetRuns().Select(run => run.SinceVersion).Append(Id.Version).Min();

    internal string Name => Files is null ? $"{Id}" : $"the new version of '{Id.Name}'";

    public static HistoryCandidate Of(DatasetManifest manifest) =>
        new(manifest.Id, manifest.Schema, manifest.Shards);

    /// <param name="parent">The version that the rows would be appended to; null if they would replace the dataset.</param>
    /// <param name="shards">The new shards.</param>
    /// <param name="files">Provides the new and the stored shards.</param>
    public static HistoryCandidate OfDryRun(
        string dataset,
        DatasetManifest? parent,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> shards,
        ILocalArtifacts files
    ) =>
        new(
            new(dataset, Uncommitted),
            schema,
            [
                .. parent?.Shards ?? [],
                .. shards.Select(shard =>
                    shard.WithRuns(run => run with { SinceVersion = Uncommitted })
                ),
            ]
        )
        {
            Files = files,
        };

    internal bool Includes(RowRun run) => AddedIn is null || run.SinceVersion == AddedIn;

    /// <summary>Returns whether this is a version or was appended to it.</summary>
    internal bool Extends(int version) => Root <= version && version <= Id.Version;

    /// <summary>Returns whether a manifest has the same rows. An erasure changes them under the same number.</summary>
    internal bool Matches(DatasetManifest? manifest) =>
        manifest?.Id == Id && manifest.Shards.SequenceEqual(Shards);
}
