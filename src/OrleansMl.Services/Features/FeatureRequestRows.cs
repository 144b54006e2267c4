using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>The entity rows of a feature lookup.</summary>
/// <param name="Schema">The rows' columns.</param>
/// <param name="Moments">Each row's timestamp in microseconds, or null if no feature is time-dependent.</param>
internal sealed record FeatureRequestRows(
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<ColumnBatch> Columns,
    int Rows,
    ColumnBatch? Moments
)
{
    private readonly Dictionary<string, RowKeys> _keys = [];

    /// <summary>Returns the rows' keys. Text is converted to the type of the view's key column, as in an online read.</summary>
    /// <param name="columns">The rows' key columns.</param>
    /// <param name="kinds">The types of the view's key columns.</param>
    public RowKeys KeysOf(IReadOnlyList<string> columns, IReadOnlyList<ColumnKind> kinds)
    {
        var name = string.Join('\n', columns.Select((column, i) => $"{kinds[i]} {column}"));
        if (_keys.TryGetValue(name, out var known))
            return known;
        int[] places =
        [
            .. columns.Select(column => Schema.ToList().FindIndex(c => c.Name == column)),
        ];
        var encoded = new RowKeys(
            new FeatureKeys([.. places.Select(place => Schema[place])]),
            [.. places.Select((place, i) => NormalizeKeys(Columns[place], kinds[i]))],
            Rows
        );
        _keys[name] = encoded;
        return encoded;
    }

    private static ColumnBatch NormalizeKeys(ColumnBatch keys, ColumnKind kind) =>
        keys.Texts is { } texts && kind is not ColumnKind.Text
            ? new ColumnBatch { Texts = [.. texts.Select(text => FeatureKeys.Convert(text, kind))] }
            : keys;
}
