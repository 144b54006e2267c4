using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Services.Datasets;

internal static class VersionData
{
    /// <summary>Returns a version's data requirement: the stored one, or one that is derived from its signature and training rows.</summary>
    public static async Task<DataRequirement> GetRequirementAsync(
        this IGrainFactory grains,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        if (version.Lineage.Data is { } stored)
            return stored;

        var rows = version.Lineage.Dataset is { } id
            ? await grains
                .GetGrain<IDatasetGrain>(id.Name)
                .GetVersionAsync(id.Version, cancellationToken)
            : null;
        return DataRequirements.Derive(version, rows);
    }
}
