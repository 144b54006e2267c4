using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training;

namespace OrleansMl.Services.Search;

/// <summary>Finds the rows that a search's trials train on.</summary>
internal static class SearchRows
{
    /// <summary>Returns the rows with their features, under the source dataset's name; null if they were deleted.</summary>
    public static async Task<DatasetManifest?> FindAsync(
        IGrainFactory grains,
        SearchState state,
        CancellationToken cancellationToken
    )
    {
        var id = state.TrainingSet ?? state.Dataset;
        var rows = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, cancellationToken);
        return rows is null ? null : JoinedRows.AsSource(rows, state.Dataset);
    }

    /// <exception cref="NotFoundException">The rows were deleted.</exception>
    public static async Task<DatasetManifest> GetAsync(
        IGrainFactory grains,
        SearchState state,
        CancellationToken cancellationToken
    ) =>
        await FindAsync(grains, state, cancellationToken)
        ?? throw new NotFoundException(
            $"Dataset version {state.TrainingSet ?? state.Dataset} was not found."
        );
}
