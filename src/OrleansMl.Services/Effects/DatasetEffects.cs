using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Effects;

/// <summary>Finds the effects of an import or append.</summary>
internal sealed class DatasetEffects(
    IGrainFactory grains,
    ResourceUsers users,
    ModelSignatures signatures,
    TaskRuntimes tasks
)
{
    private const int MaxListedColumns = 5;

    public async IAsyncEnumerable<Effect> FindAsync(DatasetChange change, ClusterScan scan)
    {
        var manifest = change.Manifest;
        var grain = grains.GetGrain<IDatasetGrain>(manifest.Id.Name);
        if (
            await grain.GetAsync(scan.Token)
            is not { Privacy: null or { IsPrivate: false } } dataset
        )
            yield break;

        // Nothing reads a blocked version, and nothing can be harmed by the first one.
        var blocked = dataset
            .Verdicts.Where(verdict => verdict.IsBlocked)
            .Select(verdict => verdict.Version);
        var before = manifest.Parent
            ?? dataset
                .Versions.Except(blocked)
                .LastOrDefault(version => version < manifest.Id.Version);
        if (
            before == 0
            || manifest.Anomalies.Any(anomaly => anomaly.Blocks)
            || await grain.GetVersionAsync(before, scan.Token) is not { } previous
        )
            yield break;

        foreach (var usage in await users.ListAsync(change.Resource, scan))
        {
            if (usage is { Definition: not null, Reference: "" or "latest" })
                yield return AssessReader(usage, previous, manifest);
        }

        var candidate = change.Scratch is { } scratch
            ? HistoryCandidate.OfDryRun(
                dataset.Name,
                manifest.Parent is null ? null : previous,
                manifest.Schema,
                manifest.Shards,
                scratch
            )
            : HistoryCandidate.Of(manifest);
        foreach (
            var holder in dataset
                .Holds.Select(hold => ResourceRefs.OfHolder(hold.Holder))
                .Distinct()
        )
        {
            if (
                holder is { Kind: DeletionKinds.Model }
                && await ActiveVersions.IsActiveAsync(
                    grains,
                    holder,
                    () => users.ListDirectAsync(scan),
                    scan
                )
                && await AssessModelAsync(holder, candidate, scan.Token) is { } effect
            )
                yield return effect;
        }
    }

    private static Effect AssessReader(
        ResourceUsage usage,
        DatasetManifest previous,
        DatasetManifest next
    )
    {
        var action =
            usage.Definition is FeatureViewSummary
                ? "Its features are computed from the new version"
                : "Its next runs read the new version";
        var lost = previous
            .Schema.ExceptBy(next.Schema.Select(column => (column.Name, column.Kind)), column =>
                (column.Name, column.Kind)
            )
            .Select(column => $"'{column.Name}'")
            .ToList();
        if (next.Parent is not null || lost.Count == 0)
            return Effect.Follows(usage.User, $"{action}.");

        var consequence =
            usage.Definition is FeatureViewSummary
                ? " A view in use keeps its published values if it would lose a feature."
                : "";
        var more =
            lost.Count > MaxListedColumns ? $" and {lost.Count - MaxListedColumns} more" : "";
        return Effect.AtRisk(
            usage.User,
            $"In the new version, these columns are missing or have another type: {string.Join(", ", lost.Take(MaxListedColumns))}{more}.{consequence}"
        );
    }

    private async Task<Effect?> AssessModelAsync(
        ResourceRef model,
        HistoryCandidate candidate,
        CancellationToken cancellationToken
    )
    {
        var version = new ModelVersionId(model.Whole().Name, model.Version()!.Value);
        var task = TaskRegistry.Of(await signatures.GetAsync(version, cancellationToken));
        if (tasks.Of(task).History is not { } history)
            return null;

        var reader = new Dependent($"{task.Key} '{version}'", model);
        var effect = await history.PreviewAsync(version, candidate, cancellationToken);
        var notes = string.Join(' ', effect.Notes);
        if (!effect.Follows)
            return Effect.Stays(reader, notes);
        return notes.Length == 0
            ? Effect.Follows(reader, "It continues from the new rows.")
            : Effect.AtRisk(reader, notes);
    }
}
