using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using static System.FormattableString;

namespace OrleansMl.Services.Comparisons;

/// <summary>Notices a model that is retrained repeatedly on a growing dataset, while its old version keeps the alias.</summary>
internal static class FruitlessRetraining
{
    private const int MinVersions = 3;

    /// <summary>Adds a warning to a lost comparison that is the latest of several.</summary>
    public static async Task<PromotedVersion> WarnAsync(
        IGrainFactory grains,
        PromotedVersion result,
        CancellationToken cancellationToken
    )
    {
        var name = result.Model.Name;
        var latest = result.Model.Version;
        if (
            result is not { IsPromoted: false, Comparison.Against: { } holder }
            || holder.Name != name
            || latest - holder.Version < MinVersions
        )
            return result;

        var model = grains.GetGrain<IModelGrain>(name);
        var versions = await Task.WhenAll(
            Enumerable
                .Range(latest - MinVersions + 1, MinVersions)
                .Select(version => model.GetVersionAsync(version, cancellationToken))
        );
        var datasets = versions.Select(version => version?.Lineage.Dataset).Distinct().ToList();

        // Continuous training has an alert of its own, which also knows the served loss.
        if (
            datasets is not [{ Name: var dataset }, ..]
            || datasets.Count < MinVersions
            || datasets.Exists(each => each?.Name != dataset)
            || dataset == RetrainingNames.Dataset(name)
        )
            return result;

        return Promotions.AddToReason(
            result,
            Invariant(
                $"Warning: retraining does not help, because none of the last {MinVersions} versions has replaced {holder}. A training does not learn the rows that it holds out, which may be the newest. Update the champion with 'start_from' and 'rows: new', or run 'oml model retrain {name} --continuous'"
            )
        );
    }
}
