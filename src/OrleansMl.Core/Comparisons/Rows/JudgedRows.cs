using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Comparisons.Rows;

/// <summary>The stored predictions of a version's judged fit, looked up by a row's position in the compared dataset version.</summary>
internal sealed class JudgedRows(JudgedPredictions predictions)
{
    /// <summary>Returns whether a version has predictions whose positions are valid for some rows.</summary>
    /// <param name="trained">The dataset version that it was trained on, which may be a join of those rows.</param>
    public static bool AreValid(
        ModelVersionSnapshot version,
        DatasetManifest? trained,
        DatasetManifest rows
    ) =>
        version is { Judged: { Predictions: not null, Rows: > 0 } judged, Lineage.Dataset: { } own }
        && (rows.Id == own || rows.Id == version.Lineage.Data?.Source)
        // A join keeps the order of its source's rows, but an erasure shifts the positions in both.
        && trained?.Rows == rows.Rows
        && !(trained.ErasedAt >= judged.AsOf || rows.ErasedAt >= judged.AsOf);

    /// <summary>
    /// Returns whether a test split may repeat the version's own, so that only its judged fit can be scored on it. Another import of the
    /// same rows gets the same test split, also under another name.
    /// </summary>
    /// <param name="hasRival">Whether the score is compared with that of another version.</param>
    public static bool NeedModel(
        ModelVersionSnapshot version,
        DatasetManifest rows,
        bool hasRival
    ) =>
        ComparedRows.MayRepeatLearnedRows(version, rows)
        && (
            rows.Id.Name == version.Lineage.Dataset?.Name
            || (hasRival && rows.Splits is { Kind: not SplitKind.Given, Time: null })
        );

    public long Count => predictions.Rows.Length;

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
}
