using OrleansMl.Services.Datasets;
using OrleansMl.Services.Operations;

namespace OrleansMl.Hosting.Applications;

/// <summary>
/// The request context entries that OrleansMl's grains trust in a call from a silo. Any client can send them to an application's
/// grain, which must therefore not forward them.
/// </summary>
internal static class CallerHeaders
{
    private static readonly string[] Keys =
    [
        CurrentOwner.Key,
        Initiators.Key,
        DatasetVersionPruner.PruningHeader,
    ];

    public static bool ArePresent => Array.Exists(Keys, key => RequestContext.Get(key) is not null);

    /// <summary>Removes the entries until the calling asynchronous method returns.</summary>
    public static void Remove()
    {
        foreach (var key in Keys)
            RequestContext.Remove(key);
    }
}
