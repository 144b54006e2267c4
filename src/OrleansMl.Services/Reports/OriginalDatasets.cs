using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;

namespace OrleansMl.Services.Reports;

/// <summary>Traces labeled, cleaned and joined datasets back to the version whose rows and splits they copied.</summary>
internal static class OriginalDatasets
{
    private const string DatasetNode = "data/";
    private const int MaxDepth = 16;

    /// <summary>Returns the originals of a model's training rows and of other rows; null if the model was not trained on a dataset here.</summary>
    public static async Task<(DatasetVersionId Training, DatasetVersionId Evaluated)?> FindAsync(
        ModelVersionSnapshot version,
        DatasetVersionId evaluated,
        Func<DatasetVersionId, Task<DatasetManifest?>> describe
    )
    {
        var lineage = version.Lineage;
        if (lineage.Config is null || (lineage.Data?.Source ?? lineage.Dataset) is not { } training)
            return null;
        if (training == evaluated)
            return (training, evaluated);
        return (await TraceAsync(training, describe), await TraceAsync(evaluated, describe));
    }

    private static async Task<DatasetVersionId> TraceAsync(
        DatasetVersionId id,
        Func<DatasetVersionId, Task<DatasetManifest?>> describe
    )
    {
        for (var depth = 0; depth < MaxDepth; depth++)
        {
            if (await describe(id) is not { } dataset || SourceOf(dataset) is not { } source)
                break;
            id = source;
        }
        return id;
    }

    private static DatasetVersionId? SourceOf(DatasetManifest dataset)
    {
        // The first dataset among a labeling's inputs is the one that it labeled.
        var labeled = dataset.Origin?.LabelingInputs?.FirstOrDefault(input =>
            input.StartsWith(DatasetNode, StringComparison.Ordinal)
        );
        if (DatasetVersionId.TryParse(labeled?[DatasetNode.Length..], null, out var source))
            return source;
        return dataset.Origin?.ScreenedFrom ?? JoinedRows.SourceOf(dataset);
    }
}
