using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Datasets;

/// <summary>Warns about blocked rows, which can still be read by giving a version's number.</summary>
public static class BlockedRows
{
    private const string Consequence = "so results based on it may be wrong.";

    /// <summary>Whether a text is a warning of <see cref="FindWarningAsync"/>.</summary>
    internal static bool IsWarning(string text) =>
        text.Contains(Consequence, StringComparison.Ordinal);

    /// <summary>Returns a warning if a version is blocked or inherited the rows of a blocked version; otherwise null.</summary>
    public static async Task<string?> FindWarningAsync(
        IGrainFactory grains,
        DatasetVersionId id,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(grains);
        var grain = grains.GetGrain<IDatasetGrain>(id.Name);
        var blocked = ((await grain.GetAsync(cancellationToken))?.Verdicts ?? [])
            .Where(verdict => verdict.IsBlocked)
            .Select(verdict => verdict.Version)
            .ToHashSet();
        if (blocked.Count == 0)
            return null;

        var advice = $"To leave out the blocked rows, use '{id.Name}' without a version number.";
        if (blocked.Contains(id.Version))
            return $"Dataset version {id} is blocked, {Consequence} {advice}";

        var version = await grain.DescribeVersionAsync(id.Version, cancellationToken);
        var inherited = version
            ?.Shards.GetRuns()
            .FirstOrDefault(run => blocked.Contains(run.GetImportVersion()));
        return inherited is null
            ? null
            : $"Dataset version {id} contains rows of the blocked version {id.Name}@{inherited.GetImportVersion()}, {Consequence} {advice}";
    }
}
