using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Comparisons.Forecasts;

/// <summary>Collects the dataset's cells for the scored values, which covariates and slices need. Not thread-safe.</summary>
internal sealed class WindowColumns
{
    private readonly Dictionary<RowPlace, int> _positions = [];
    private readonly int[] _rowsBySplit = new int[RowPlace.Test + 1];
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly IReadOnlyList<string> _names;
    private readonly int _count;

    /// <param name="schema">The scalar columns to collect, among them those of the history.</param>
    public WindowColumns(
        IReadOnlyList<DatasetColumn> schema,
        ForecastSide side,
        IReadOnlyList<ForecastRow> rows
    )
    {
        _schema = schema;
        _count = rows.Count;
        _names = side.Plan.Columns();
        ByName = schema.ToDictionary(
            column => column.Name,
            column => ColumnBatch.Of(column.Kind, rows.Count)
        );
        foreach (var (position, row) in rows.Index())
        {
            var series = side.Table.Series[row.Key];
            var place = series.Rows[row.Index - series.First];
            if (place == default)
                WriteGap(position, row, side.Table.Grid);
            else
                _positions[place] = position;
        }
    }

    /// <summary>The columns, with one cell per scored value.</summary>
    public IReadOnlyDictionary<string, ColumnBatch> ByName { get; }

    /// <summary>Returns a column's cells at some positions.</summary>
    public ColumnBatch Take(DatasetColumn column, int[] positions)
    {
        var taken = ColumnBatch.Of(column.Kind, positions.Length);
        foreach (var (i, position) in positions.Index())
            Copy(ByName[column.Name], position, taken, i);
        return taken;
    }

    /// <summary>Returns all columns, with one shuffled among some positions.</summary>
    public IReadOnlyDictionary<string, ColumnBatch> Shuffle(DatasetColumn column, int[] positions)
    {
        var random = new SplitMix64(seed: 0);
        var shuffled = Take(column, [.. Enumerable.Range(0, _count)]);
        foreach (var (from, to) in positions.OrderBy(_ => random.Next()).Zip(positions))
            Copy(ByName[column.Name], from, shuffled, to);
        return new Dictionary<string, ColumnBatch>(ByName) { [column.Name] = shuffled };
    }

    private static void Copy(ColumnBatch from, int row, ColumnBatch to, int position)
    {
        to.Numbers?[position] = from.Numbers![row];
        to.Integers?[position] = from.Integers![row];
        to.Booleans?[position] = from.Booleans![row];
        to.Texts?[position] = from.Texts![row];
        to.Missing?[position] = from.Missing?[row] ?? false;
    }

    /// <summary>Adds the dataset's next rows.</summary>
    public void Add(DatasetBatch batch)
    {
        var columns = _schema
            .Zip(batch.Columns, (column, cells) =>
                (column.Name, From: cells, To: ByName[column.Name])
            )
            .ToList();
        var targets = columns.Find(column => column.Name == _names[^1]).From;
        for (var row = 0; row < batch.Rows; row++)
        {
            if (SeriesReader.TargetOf(targets, row) is null)
                continue;

            var split = batch.Splits[row];
            _rowsBySplit[split]++;
            if (!_positions.TryGetValue(new(split, _rowsBySplit[split]), out var position))
                continue;
            foreach (var (_, from, to) in columns)
                Copy(from, row, to, position);
        }
    }

    /// <summary>A gap that counts as 0 has no row, so only its time, its series and its target are known.</summary>
    private void WriteGap(int position, ForecastRow row, TimeGrid grid)
    {
        foreach (var column in _schema.Where(column => !_names.Contains(column.Name)))
            ByName[column.Name].SetMissing(position);

        var time = grid.TimeOf(row.Index);
        var cells = grid.WriteCells(time, grid.Clock?.ToUtc(time) ?? time);
        foreach (var (name, part) in _names.Zip(cells.Concat(SeriesTable.PartsOf(row.Key))))
        {
            ByName[name].Numbers?[position] = double.Parse(part, CultureInfo.InvariantCulture);
            ByName[name].Texts?[position] = part;
            ByName[name]
                .Integers
                ?[position] = DatasetDates.TryParse(part, out var date)
                    ? date
                    : long.Parse(part, CultureInfo.InvariantCulture);
        }
    }
}
