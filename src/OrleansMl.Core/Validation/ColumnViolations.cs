using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Core.Validation;

/// <summary>Counts the values of one column that violate its written <c>min</c>, <c>max</c>, <c>values</c> or <c>unique</c>. Not thread-safe.</summary>
internal sealed class ColumnViolations(CheckedColumn column)
{
    private const int MaxUnlisted = 1_000;

    private readonly HashSet<string> _listed =
    [
        .. column.Expected.Values.SelectMany(value => Spellings(column.Column, value)),
    ];
    private readonly HashSet<UInt128> _seen = [];

    public RowExamples OutOfRange { get; } = new();

    public RowExamples Unlisted { get; } = new();

    public Dictionary<string, long> UnlistedValues { get; } = [];

    public RowExamples Duplicates { get; } = new();

    /// <summary>Checks new rows.</summary>
    public void Add(DatasetColumn own, DatasetBatch batch, ColumnBatch values)
    {
        if (column.Expected.Least is not null || column.Expected.Most is not null)
            CheckRange(own, batch, values);
        if (_listed.Count == 0 && !column.Expected.Unique)
            return;

        for (var row = 0; row < batch.Rows; row++)
        {
            if (column.TextOf(own, values, row) is not { } text)
                continue;
            if (column.Expected.Unique && !_seen.Add(RowOverlap.Hash(text)))
                Duplicates.Add(batch, row, text);
            if (_listed.Count == 0 || _listed.Contains(text))
                continue;

            Unlisted.Add(batch, row, text);
            if (UnlistedValues.Count < MaxUnlisted || UnlistedValues.ContainsKey(text))
                UnlistedValues[text] = UnlistedValues.GetValueOrDefault(text) + 1;
        }
    }

    /// <summary>Looks for the new rows' values in rows that they are appended to. Call it after all new rows were added.</summary>
    public void AddEarlier(DatasetColumn own, DatasetBatch batch, ColumnBatch values)
    {
        for (var row = 0; row < batch.Rows; row++)
        {
            if (column.TextOf(own, values, row) is { } text && _seen.Remove(RowOverlap.Hash(text)))
                Duplicates.Add(batch, row, text);
        }
    }

    private void CheckRange(DatasetColumn own, DatasetBatch batch, ColumnBatch values)
    {
        var width = own.Shape.Aggregate(1, (a, b) => a * b);
        for (var row = 0; row < batch.Rows; row++)
        for (
            var i = 0;
            i < (values.Tensors is null ? width : values.Tensors[row]?.Length ?? 0);
            i++
        )
        {
            var at = (row * width) + i;
            var number = values.Tensors?[row]![i]
                ?? values.Vectors?[at]
                ?? values.Pixels?[at]
                ?? values.NumberAt(at);
            if (number < column.Expected.Least || number > column.Expected.Most)
                OutOfRange.Add(
                    batch,
                    row,
                    column.IsCategory ? Invariant($"{number}") : column.Show(number)
                );
        }
    }

    /// <summary>A listed value as written and as the column prints it: 19.0 is 19, and yes is true.</summary>
    private static string[] Spellings(DatasetColumn column, string value) =>
        column.Kind switch
        {
            ColumnKind.Integer
            or ColumnKind.Number
                when double.TryParse(value, CultureInfo.InvariantCulture, out var number) =>
            [
                value,
                Invariant($"{number}"),
            ],
            ColumnKind.Date when DatasetDates.TryParse(value, out var date) =>
            [
                DatasetDates.Format(date),
            ],
            ColumnKind.Boolean when column.TruthWords.Contains(value) =>
            [
                value == column.TruthWords[1] ? "true" : "false",
            ],
            ColumnKind.Boolean => [value.ToLowerInvariant()],
            _ => [value],
        };
}
