using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Training;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Comparisons;

/// <summary>The stored predictions of a version's judged fit, looked up by a row's position in the compared dataset version.</summary>
internal sealed class JudgedRows(JudgedPredictions predictions)
{
    /// <summary>Returns null if the version has no predictions whose positions are valid for these rows.</summary>
    public static async Task<JudgedRows?> LoadAsync(
        IGrainFactory grains,
        ILocalArtifacts artifacts,
        ModelVersionSnapshot version,
        DatasetManifest rows,
        CancellationToken cancellationToken
    )
    {
        if (
            version
                is not {
                    Judged: { Predictions: { } artifact, Rows: > 0 } judged,
                    Lineage.Dataset: { } own
                }
            || (rows.Id != own && rows.Id != version.Lineage.Data?.Source)
        )
            return null;

        // A join keeps the order of its source's rows, but an erasure shifts the positions in both.
        var trained =
            rows.Id == own
                ? rows
                : await grains
                    .GetGrain<IDatasetGrain>(own.Name)
                    .DescribeVersionAsync(own.Version, cancellationToken);
        if (
            trained?.Rows != rows.Rows
            || trained.ErasedAt >= judged.AsOf
            || rows.ErasedAt >= judged.AsOf
        )
            return null;

        using var file = await artifacts.AcquireAsync(artifact, cancellationToken);
        return new(await ScoringCalls.OffPoolAsync(() => ReadJudged(file.Path), cancellationToken));
    }

    public bool Contains(long position) => IndexOf(position) >= 0;

    /// <summary>Returns whether any row of a range has a prediction.</summary>
    public bool ContainsAny(long first, long count)
    {
        var found = IndexOf(first);
        var next = found >= 0 ? found : ~found;
        return next < predictions.Rows.Length && predictions.Rows[next] < first + count;
    }

    /// <summary>Returns the predictions for some rows of a batch that begins at a position.</summary>
    public PredictedBatch Take(long first, int[] rows)
    {
        var indexes = Array.ConvertAll(rows, row => IndexOf(first + row));
        return new(
            rows,
            [.. predictions.Outputs.Select(output => TensorRows.Take(output, indexes))],
            Refused: [],
            Unseen: []
        );
    }

    private int IndexOf(long position) => Array.BinarySearch(predictions.Rows, position);

    private static JudgedPredictions ReadJudged(string path)
    {
        var file = SafetensorsFile.Read(path);
        return JudgedPredictions.Of(file.Tensors, file.Metadata);
    }
}
