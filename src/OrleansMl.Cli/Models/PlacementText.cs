using OrleansMl.Client;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cli.Models;

/// <summary>Shows the engines and devices that run a model's loaded versions.</summary>
internal static class PlacementText
{
    /// <summary>Returns the statistics of a model's versions, or only of the given one.</summary>
    public static async Task<IReadOnlyList<VersionStatistics>> ReadAsync(
        CliSession session,
        string model,
        int? version = null
    )
    {
        try
        {
            return await session.Client.Repository.StatisticsAsync(
                model,
                version is null ? null : $"{version}",
                session.Stopping
            );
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
            var engines = (version.Engines ?? []).OrderBy(
                each => each.Silo,
                StringComparer.Ordinal
            );
            foreach (var silos in engines.GroupBy(each => each.Describe(), each => each.Silo))
                session.Line(
                    $"{version.Version} engine on {string.Join(", ", silos)}: {silos.Key}"
                );

            var placements = version.Placements ?? [];
            foreach (var placement in placements.OrderBy(each => each.Silo, StringComparer.Ordinal))
                session.Line($"{version.Version} on {placement.Silo}: {placement.Describe()}");
        }
    }
}
