using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>Keeps new words out of documents that silos of the previous release may read.</summary>
internal static class ClusterUpgrades
{
    /// <param name="key">The key of the document that holds the word.</param>
    /// <exception cref="ConflictException">An upgrade is unfinished.</exception>
    public static async Task RequireFinishedAsync(
        this IClusterUpgrade? upgrade,
        string key,
        string word,
        CancellationToken cancellationToken
    )
    {
        if (upgrade is not null && await upgrade.IsOpenAsync(cancellationToken))
            throw new ConflictException(
                $"{key}: silos of the previous release cannot read '{word}'. Upgrade every silo, and then run 'oml upgrade finish'."
            );
    }
}
