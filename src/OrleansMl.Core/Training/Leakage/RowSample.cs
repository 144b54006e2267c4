using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Sampled rows in memory, by column.</summary>
/// <param name="columns">The columns of the batches that rows are added from, in their order.</param>
internal sealed class RowSample(IReadOnlyList<DatasetColumn> columns)
{
    /// <summary>The characters that are kept from each end of a long string.</summary>
    private const int TextEnd = 500;

    private readonly List<double>[] _values = [.. columns.Select(_ => new List<double>())];
    private readonly List<string?>[] _texts = [.. columns.Select(_ => new List<string?>())];
    private readonly Dictionary<string, int> _places = columns
        .Index()
        .ToDictionary(column => column.Item.Name, column => column.Index);

    /// <summary>The number of dataset rows that each sampled row represents.</summary>
    public List<double> Weights { get; } = [];

    /// <summary>A hash of each row's inputs; duplicate rows have the same.</summary>
    public List<ulong> InputHashes { get; } = [];

    public int Count => Weights.Count;

    public void Add(DatasetBatch batch, int row, double weight, ulong inputHash)
    {
        Weights.Add(weight);
        InputHashes.Add(inputHash);
        for (var i = 0; i < columns.Count; i++)
        {
            _values[i].Add(CellCodes.Read(batch.Columns[i], row, batch.Rows));
            if (batch.Columns[i].Texts is { } texts)
                _texts[i].Add(Shorten(texts[row]));
        }
    }

    /// <summary>Returns a column's cells as <see cref="CellCodes.Read"/> represents them.</summary>
    public double[] Values(DatasetColumn column) => [.. _values[_places[column.Name]]];

    public IReadOnlyList<string?> Texts(DatasetColumn column) => _texts[_places[column.Name]];

    /// <summary>Formats a cell for a message.</summary>
    public string Format(DatasetColumn column, int row)
    {
        const int MaxLength = 40;
        var value = _values[_places[column.Name]][row];
        var text = column.Kind switch
        {
            ColumnKind.Text => Texts(column)[row] ?? "",
            ColumnKind.Boolean => CategoryText.Of(column, value != 0),
            ColumnKind.Date => DatasetDates.Format((long)value),
            _ => Invariant($"{value}"),
        };
        return $"'{string.Concat(text.EnumerateRunes().Take(MaxLength)).ReplaceLineEndings(" ")}'";
    }

    private static string? Shorten(string? text) =>
        text is { Length: > 2 * TextEnd } ? $"{text[..TextEnd]} {text[^TextEnd..]}" : text;
}
