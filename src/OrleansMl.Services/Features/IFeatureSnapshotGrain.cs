using Orleans.Concurrency;

namespace OrleansMl.Services.Features;

/// <summary>Holds the cluster's feature snapshot and triggers publication of newer data.</summary>
[Alias("oml.IFeatureSnapshotGrain")]
internal interface IFeatureSnapshotGrain : IGrainWithStringKey
{
    /// <summary>The singleton grain's key.</summary>
    const string Key = "features";

    [Alias("Get")]
    Task<FeatureSnapshot> GetAsync();

    /// <summary>Long-polls until the snapshot number differs from the one seen. Returns the current snapshot after about 15 s.</summary>
    [AlwaysInterleave]
    [Alias("Wait")]
    Task<FeatureSnapshot> WaitAsync(long seen, CancellationToken cancellationToken);

    /// <summary>Returns the latest task that this grain submitted for a project's views, or null.</summary>
    [Alias("GetTask")]
    Task<string?> GetTaskAsync(string project);

    /// <summary>Sets the exact versions of a view to publish. Idempotent.</summary>
    /// <param name="name">The view.</param>
    /// <param name="versions">The versions, without publication results. Empty removes the view.</param>
    [Alias("Want")]
    Task SetDesiredVersionsAsync(string name, IReadOnlyList<PublishedView> versions);

    /// <summary>Activates published views atomically, ignoring versions that are no longer requested.</summary>
    [Alias("Publish")]
    Task<FeatureSnapshot> PublishAsync(IReadOnlyList<PublishedView> views);
}
