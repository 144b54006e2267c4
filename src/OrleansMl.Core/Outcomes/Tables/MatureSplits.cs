using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;

namespace OrleansMl.Core.Outcomes.Tables;

/// <summary>A split by time whose validation and test rows are the latest mature ones. The table's own may all be young.</summary>
internal sealed class MatureSplits
{
    private readonly SplitKeys _keys;

    /// <param name="isMature">Receives the time column and a row.</param>
    public MatureSplits(
        SplitPolicy policy,
        string time,
        Func<ColumnBatch, int, bool> isMature,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        _keys = new(policy);
        if (_keys.NeedsGroups)
        {
            foreach (var batch in read(_keys.Columns))
                _keys.AddGroups(batch);
        }

        List<string> columns = [.. _keys.Columns.Union([time])];
        var place = columns.IndexOf(time);
        var boundaries = new SplitBoundaries(
            policy with
            {
                TrainUntil = null,
                ValidationUntil = null,
            }
        );
        foreach (var batch in read(columns))
        {
            List<ColumnBatch> keys = [.. batch.Columns.Take(_keys.Columns.Count)];
            for (var row = 0; row < batch.Rows; row++)
            {
                if (isMature(batch.Columns[place], row))
                    boundaries.Add(_keys.Of(keys, row), isAdded: true);
            }
        }
        Policy = boundaries.Choose(before: []);
    }

    public SplitPolicy Policy { get; }

    public byte[] Assign(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        List<ColumnBatch> keys =
        [
            .. _keys.Columns.Select(name => batch.Columns[OutcomeColumns.IndexOf(schema, name)]),
        ];
        return
        [
            .. Enumerable.Range(0, batch.Rows).Select(row => _keys.Of(keys, row).SplitIn(Policy)),
        ];
    }
}
