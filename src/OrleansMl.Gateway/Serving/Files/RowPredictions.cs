using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>A batch of a file's rows with their predictions.</summary>
/// <param name="Batch">The file's rows.</param>
/// <param name="Rows">The row indices in file order.</param>
/// <param name="Answered">The predictions and the reasons for rejected rows.</param>
/// <param name="Response">The model's raw response; null if no row was scored.</param>
internal sealed record RowPredictions(
    TableBatch Batch,
    int[] Rows,
    PredictedBatch Answered,
    InferenceResponse? Response
)
{
    private Dictionary<int, string>? _rejected;
    private ILookup<int, string>? _notes;
    private ILookup<int, CellNote>? _imputed;

    /// <summary>The ID for reporting the outcomes of these rows, each with its place among the predictions; null if there is none.</summary>
    public string? PredictionId { get; } = Answered.PredictionId?.ToString();

    /// <summary>Enumerates each row with its prediction index, or -1 and its rejection reason.</summary>
    public IEnumerable<(int Row, int Answer, string? Refused)> Each()
    {
        _rejected ??= Answered.Refused.DistinctBy(n => n.Row).ToDictionary(n => n.Row, n => n.Text);
        var predictionIndex = 0;
        foreach (var row in Rows)
        {
            if (predictionIndex < Answered.Rows.Length && Answered.Rows[predictionIndex] == row)
                yield return (row, predictionIndex++, null);
            else
                yield return (
                    row,
                    -1,
                    _rejected.GetValueOrDefault(row, "the model returned no prediction")
                );
        }
    }

    /// <summary>Returns the notes of a row that was scored; imputed cells come first.</summary>
    public string[] Notes(int row)
    {
        if (Answered.Unseen.Count + Answered.Imputed.Count == 0)
            return [];
        _notes ??= Answered.Unseen.ToLookup(note => note.Row, note => note.DescribeUnseen());
        return [.. Imputed(row).Select(Imputations.Describe), .. _notes[row]];
    }

    /// <summary>Returns the imputed cells of a row.</summary>
    public IEnumerable<CellNote> Imputed(int row) =>
        (_imputed ??= Answered.Imputed.ToLookup(cell => cell.Row))[row];
}
