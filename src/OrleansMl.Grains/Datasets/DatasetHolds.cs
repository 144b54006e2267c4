using OrleansMl.Contracts;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Datasets;

/// <summary>Rejects the deletion of dataset versions that runs, models or jobs still use.</summary>
internal sealed class DatasetHolds(string name, IProjects projects)
{
    private const int MaxHoldersListed = 10;

    /// <summary>Marks one version for deletion, or all if none is given. Returns null if there is nothing to delete.</summary>
    public DatasetState? DeleteUnheld(DatasetState state, int? version)
    {
        var toDelete = state
            .Versions.Where(entry => version is null || entry.Version == version)
            .Select(entry => entry.Version)
            .ToList();
        var holders = state
            .Holds.Where(hold => toDelete.Contains(hold.Version))
            .Select(hold => $"{projects.DescribeHolder(name, hold)} (version {hold.Version})")
            .Distinct()
            .ToList();
        if (holders.Count > 0)
            throw new ConflictException(
                $"Dataset '{name}'{(version is null ? "" : $" version {version}")} is needed by {string.Join(", ", holders.Take(MaxHoldersListed))}{(holders.Count > MaxHoldersListed ? $" and {holders.Count - MaxHoldersListed} more" : "")}; nothing was deleted."
            );

        if (toDelete.Count == 0)
            return null;

        return state with
        {
            Versions = [.. state.Versions.Where(entry => !toDelete.Contains(entry.Version))],
            Deleting = [.. state.Deleting, .. toDelete],
        };
    }

    public async Task RequireOnlyTrashedHoldersAsync(
        DatasetState state,
        int version,
        TrashRows trash,
        CancellationToken cancellationToken
    )
    {
        foreach (var hold in state.Holds.Where(hold => hold.Version == version))
        {
            if (
                ResourceRefs.OfHolder(hold.Holder) is not { } holder
                || await trash.FindAsync(holder, cancellationToken) is null
            )
                throw new ConflictException(
                    $"Dataset version {name}@{version} is needed by {projects.DescribeHolder(name, hold)}; nothing was deleted."
                );
        }
    }
}
