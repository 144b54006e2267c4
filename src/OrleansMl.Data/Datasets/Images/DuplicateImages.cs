using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Puts a row into the split of the first row with the same image, so that no model is evaluated on a training image.</summary>
/// <param name="schema">The columns. Only the first image column counts, because several could link all rows to each other.</param>
/// <param name="policy">The split policy.</param>
/// <param name="known">The images of the existing rows.</param>
internal sealed class DuplicateImages(
    IReadOnlyList<DatasetColumn> schema,
    SplitPolicy policy,
    KnownImages known
)
{
    private readonly int _column = schema
        .ToList()
        .FindIndex(column => column.Kind is ColumnKind.ImageFile);
    private readonly Dictionary<string, byte> _splits = [];
    private long _duplicates;
    private long _existing;
    private long _moved;

    /// <summary>Changes the splits of a batch's duplicates.</summary>
    public void Apply(DatasetBatch batch, bool areSplitsGiven)
    {
        for (var row = 0; _column >= 0 && row < batch.Rows; row++)
        {
            if (batch.Columns[_column].Texts![row] is not { } hash)
                continue;
            if (known.Splits.TryGetValue(hash, out var split))
                _existing++;
            else if (_splits.TryGetValue(hash, out split))
                _duplicates++;
            else
            {
                split = batch.Splits[row];
                _splits[hash] = split;
            }

            if (SplitColumns.DecideSplits(policy))
                continue;
            if (split != batch.Splits[row] && (areSplitsGiven || policy.Kind is SplitKind.Given))
                _moved++;
            batch.Splits[row] = split;
        }
    }

    public IEnumerable<string> Notes()
    {
        if (_existing > 0)
            yield return $"warning: {Plurals.Count(_existing, "new row has", "new rows have")} an image that is already in the dataset";
        if (_duplicates > 0)
            yield return $"{Plurals.Count(_duplicates, "row repeats", "rows repeat")} the image of an earlier row";
        if (_moved > 0)
            yield return $"warning: {Plurals.Count(_moved, "row was", "rows were")} moved from the given split to the split that already has the same image";
        if (
            _existing + _duplicates > 0
            && SplitColumns.DecideSplits(policy)
            && policy.Group != schema[_column].Name
        )
            yield return "warning: the time or group column decides the splits, so copies of an image can be in different splits";
    }
}
