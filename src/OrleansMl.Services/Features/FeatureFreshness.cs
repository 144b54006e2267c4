using Orleans;
using OrleansMl.Contracts.Features;

namespace OrleansMl.Services.Features;

/// <summary>Finds the feature views that serve outdated values, with a single grain call.</summary>
public sealed class FeatureFreshness(IGrainFactory grains, TimeProvider time)
{
    /// <summary>Lists the views whose latest version is stale or could not publish its newest data.</summary>
    public async Task<IReadOnlyList<(string View, PublishedFeatures Published)>> ListOutdatedAsync()
    {
        var snapshot = await grains
            .GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key)
            .GetAsync();
        var now = time.GetUtcNow();
        return
        [
            .. snapshot
                .Views.GroupBy(view => view.Name)
                .Select(versions => versions.MaxBy(view => view.Version)!)
                .Where(view => view.Facts?.Error is not null || view.StaleSince(now) is not null)
                .Select(view =>
                    (view.Name, view.Facts! with { StaleSince = view.StaleSince(now) })
                ),
        ];
    }
}
