using OrleansMl.Client;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cli.Models;

/// <summary>Shows where the versions of a model that requests a GPU run.</summary>
internal static class PlacementText
{
    /// <summary>Returns the loaded versions that request a GPU, or only the given one.</summary>
    public static async Task<IReadOnlyList<VersionStatistics>> ReadAsync(
        CliSession session,
        string model,
        int? version = null
    )
    {
        try
        {
            var all = await session.Client.Repository.StatisticsAsync(
                model,
                version is null ? null : $"{version}",
                session.Stopping
            );
            return [.. all.Where(statistics => statistics.Placements is not null)];
        }
        catch (OrleansMlException)
        {
            // The statistics of a shared model belong to its owner, and the model's record is useful without them.
            return [];
        }
    }

    public static void Show(CliSession session, IReadOnlyList<VersionStatistics> versions)
    {
        foreach (var version in versions)
        {
            foreach (
                var placement in version.Placements!.OrderBy(
                    each => each.Silo,
                    StringComparer.Ordinal
                )
            )
                session.Line($"{version.Version} on {placement.Silo}: {placement.Describe()}");
        }
    }
}
