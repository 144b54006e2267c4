using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

internal static class DatasetLookup
{
    public static async Task<DatasetManifest> RequireVersionAsync(
        this IDatasetGrain dataset,
        int? version,
        CancellationToken cancellationToken
    ) =>
        await dataset.GetVersionAsync(version, cancellationToken)
        ?? throw new NotFoundException(
            $"Dataset '{dataset.GetPrimaryKeyString()}{(version is null ? "" : $"@{version}")}' was not found."
        );
}
