using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Services.Projects;

/// <summary>Reads manifests for code that also works with private datasets.</summary>
public static class DatasetGrainExtensions
{
    /// <summary>Returns a version's manifest, or its public view if the dataset is private; null if the version does not exist.</summary>
    public static async Task<DatasetManifest?> DescribeVersionAsync(
        this IDatasetGrain dataset,
        int? version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        try
        {
            return await dataset.GetVersionAsync(version, cancellationToken);
        }
        catch (AccessRefusedException)
        {
            return await dataset.GetPublicVersionAsync(version, cancellationToken);
        }
    }
}
