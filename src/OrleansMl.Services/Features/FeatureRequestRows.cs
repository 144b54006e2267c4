using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Rows that features are asked for.</summary>
/// <param name="Schema">Their columns.</param>
/// <param name="Columns">The columns' values.</param>
/// <param name="Rows">How many.</param>
/// <param name="Moments">Each row's, in microseconds; null: no feature changes with time.</param>
internal sealed record FeatureRequestRows(
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<ColumnBatch> Columns,
    int Rows,
    ColumnBatch? Moments
)
{
    private readonly Dictionary<string, RowKeys> _keys = [];

    /// <summary>Their keys in some columns.</summary>
    public RowKeys KeysOf(IReadOnlyList<string> columns)
    {
        var name = string.Join('\n', columns);
        if (_keys.TryGetValue(name, out var known))
            return known;
        int[] places =
        [
            .. columns.Select(column => Schema.ToList().FindIndex(c => c.Name == column)),
        ];
        return _keys[name] = new RowKeys(
            new FeatureKeys([.. places.Select(place => Schema[place])]),
            [.. places.Select(place => Columns[place])],
            Rows
        );
    }
}
