using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Privacy;

namespace OrleansMl.Grains.Datasets;

/// <summary>Builds the manifests of new dataset versions, and derives the state after a commit, a verdict or an erasure.</summary>
internal sealed class DatasetCommits(string name, DatasetOptions options, TimeProvider time)
{
    public static List<ArtifactId> FilesOf(DatasetManifest manifest) =>
        [
            .. manifest
                .Shards.Select(shard => shard.Artifact)
                .Union(
                    (manifest.ImagePacks ?? []).SelectMany(pack =>
                        new[] { pack.Content, pack.Index }
                    )
                ),
            .. manifest.Sync is { } sync ? [sync.Position] : Array.Empty<ArtifactId>(),
        ];

    public static PendingCommit Begin(
        DatasetCommit commit,
        DatasetManifest manifest,
        PackedManifest packed
    )
    {
        var pending = new PendingCommit
        {
            CommandId = commit.CommandId,
            Manifest = packed.Header,
            Packed = packed,
            Revision = commit.Revision,
        };
        if (commit.Verdict is { } verdict)
            pending = pending with
            {
                Verdict = verdict with { Version = manifest.Id.Version, At = manifest.CreatedAt },
            };
        return pending;
    }

    /// <summary>Updates a version's sizes after an erasure. Returns null if they are current.</summary>
    public static DatasetState? Resize(DatasetState state, DatasetManifest manifest)
    {
        var number = manifest.Id.Version;
        if (!state.Versions.Concat(state.Trashed ?? []).Any(IsOutdated))
            return null;

        return state with
        {
            Versions = [.. state.Versions.Select(Update)],
            Trashed = state.Trashed?.Select(Update).ToList(),
        };

        bool IsOutdated(DatasetVersionEntry entry) =>
            entry.Version == number
            && entry.HasSummary()
            && (entry.Rows, entry.Bytes) != (manifest.Rows, manifest.Bytes);

        DatasetVersionEntry Update(DatasetVersionEntry entry) =>
            IsOutdated(entry)
                ? entry with
                {
                    Rows = manifest.Rows,
                    Bytes = manifest.Bytes,
                    Splits = manifest.Statistics.ToDictionary(
                        split => split.Split,
                        split => split.Rows
                    ),
                }
                : entry;
    }

    public DatasetManifest BuildManifest(
        DatasetState state,
        DatasetCommit commit,
        DatasetManifest? parent
    )
    {
        var id = new DatasetVersionId(name, state.LastVersion + 1);
        DatasetShard[] shards =
        [
            .. (commit.ParentShards ?? parent?.Shards ?? []).SkipLast(commit.Rewrites),
            .. commit.NewShards.Select(shard =>
                shard.WithRuns(run =>
                    KeepsVersion(shard, run) ? run : run with { SinceVersion = id.Version }
                )
            ),
        ];

        var packs = Core.Datasets.DatasetSchemas.HasImageFiles(commit.Schema)
            ? commit.ImagePacks
            : null;
        return new DatasetManifest
        {
            Id = id,
            Parent = commit.AppendTo,
            Schema = commit.Schema,
            Shards = shards,
            ImagePacks = packs,
            Splits = commit.Splits,
            Statistics = commit.Statistics,
            Rows = shards.Sum(shard => shard.Rows),
            Bytes = shards.Sum(shard => shard.Bytes) + (packs?.Sum(pack => pack.Bytes) ?? 0),
            Source = state.ActivePolicy() is null ? commit.Source : "",
            CreatedAt = time.GetUtcNow(),
            Lineage = commit.Lineage,
            // The hashes of the imported files would appear in the lineage.
            Origin = state.ActivePolicy() is null ? commit.Origin : null,
            Reading = commit.Reading,
            Form = commit.Form,
            PersonalData = commit.PersonalData is [_, ..]
                ? commit.PersonalData
                : parent?.PersonalData,
            Events = commit.Events ?? parent?.Events,
            Sync = commit.Sync,
            Anomalies = commit.Verdict?.Anomalies ?? [],
        };

        bool KeepsVersion(DatasetShard shard, RowRun run) =>
            commit is { Revision: not null } or { Events: not null, Rewrites: > 0 }
            && shard.SinceVersion > 0
            && run.SinceVersion > 0;
    }

    public DatasetState Complete(
        DatasetState state,
        PendingCommit pending,
        DatasetManifest manifest
    )
    {
        var entry = DatasetVersionEntry.Of(manifest, pending.Verdict);
        return state with
        {
            LastVersion = manifest.Id.Version,
            CreatedAt = state.LastVersion == 0 ? manifest.CreatedAt : state.CreatedAt,
            Versions = [.. WithVerdicts(state.Versions, pending.Revision?.Verdicts ?? []), entry],
            Pending = null,
            Privacy = WithDeclaredRows(state, entry),
            PersonalColumns = state.PersonalColumnsAfter(pending),
            Commands =
            [
                .. state.Commands.Skip(
                    Math.Max(0, state.Commands.Count - options.RecentCommands + 1)
                ),
                new DatasetCommand { CommandId = pending.CommandId, Version = manifest.Id.Version },
            ],
        };
    }

    /// <summary>Returns the original response to a retried commit.</summary>
    public DatasetManifest Replay(
        DatasetCommand previous,
        DatasetCommit commit,
        DatasetManifest? manifest
    )
    {
        if (manifest is null)
            throw new ConflictException(
                $"Command '{previous.CommandId}' created {name}@{previous.Version}, which has since been deleted. To import the data again, repeat the import with a new command ID."
            );

        var hasSameShards = manifest
            .Shards.Where(shard => shard.SinceVersion == previous.Version)
            .Select(shard => shard.Artifact)
            .SequenceEqual(commit.NewShards.Select(shard => shard.Artifact));
        var hasSameRows =
            commit.CommandId.StartsWith(
                DatasetImportOptions.RowHashPrefix,
                StringComparison.Ordinal
            )
            && manifest.Rows == commit.NewShards.Sum(shard => shard.Rows);
        return hasSameShards || hasSameRows
            ? manifest
            : throw new ConflictException(
                $"Command id '{previous.CommandId}' was already used for a different command on dataset '{name}'; choose a new id for a new command."
            );
    }

    public IReadOnlyList<DatasetVersionEntry> WithVerdicts(
        IReadOnlyList<DatasetVersionEntry> versions,
        IReadOnlyList<DatasetVerdict> verdicts
    ) =>
        [
            .. versions.Select(entry =>
                verdicts.FirstOrDefault(verdict => verdict.Version == entry.Version) is { } verdict
                    ? entry with
                    {
                        Verdict = Stamp(verdict, entry.Verdict),
                    }
                    : entry
            ),
        ];

    // A manual verdict keeps the anomalies that validation found.
    private DatasetVerdict Stamp(DatasetVerdict verdict, DatasetVerdict? previous) =>
        verdict with
        {
            At = time.GetUtcNow(),
            Anomalies = verdict.By.Length > 0 ? previous?.Anomalies ?? [] : verdict.Anomalies,
        };

    /// <summary>Returns the privacy ledger after a commit. A dataset that became private before its first import gets its row count here.</summary>
    private static DatasetPrivacy? WithDeclaredRows(
        DatasetState state,
        DatasetVersionEntry entry
    ) =>
        state.Privacy is { } privacy
            ? privacy with
            {
                Policy = PrivacyPolicies.WithRows(
                    privacy.Policy,
                    entry.Splits.GetValueOrDefault("train")
                ),
            }
            : null;
}
