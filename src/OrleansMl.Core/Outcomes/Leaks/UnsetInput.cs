using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Core.Outcomes.Leaks;

/// <summary>
/// An input that gives the label away in the training rows, and is not set yet in any request. The copied rows get the requests' value,
/// so a training learns nothing from it, a comparison shows what each version really predicts, and the requests no longer look broken.
/// </summary>
/// <param name="value">What all requests have; null if they lack it.</param>
public sealed class UnsetInput(string column, string? value, long requests)
{
    // A training drops a constant input, which would break the callers that send it. So a few rows keep their values.
    private const int KeptValues = 2;
    private const int RowsPerKeptValue = 3;

    private readonly Dictionary<string, int> _kept = [];

    public string Column => column;

    public string Note =>
        FormattableString.Invariant(
            $"'{column}' is no longer learned, because it gives the label away in the training rows, but was not set in any of {requests:N0} requests. Remove it from the inputs. If requests are to have it, fix them, and train again with it in trust_inputs, or in C# in Training.Trust."
        );

    /// <summary>Changes the next batch of the dataset of outcomes.</summary>
    public DatasetBatch Apply(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        var predictions = OutcomeColumns.Identify(batch, schema);
        var unset = OutcomeBatches.Replace(batch, schema, column, (_, _) => value);
        var place = OutcomeColumns.IndexOf(schema, column);
        return OutcomeBatches.Replace(batch, schema, column, (row, cell) =>
            predictions[row].Id is not null
            || (
                cell is not null
                && batch.Splits[row] == DatasetSplits.Train
                && cell != RowId.TextOf(schema[place], unset.Columns[place], row)
                && Keeps(cell)
            )
                ? cell
                : value
        );
    }

    private bool Keeps(string cell) =>
        (_kept.ContainsKey(cell) || _kept.Count < KeptValues)
        && (_kept[cell] = _kept.GetValueOrDefault(cell) + 1) <= RowsPerKeptValue;
}
