using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Updates.Values;

namespace OrleansMl.Retraining.Core.Tables;

/// <summary>
/// Finds the rows of a table whose outcomes have yet to be learned, and dates them as predictions. The young rows are all rows of their
/// time, so they mature as served predictions do. Any other open row lacks the neighbors whose outcomes were quicker, so it says nothing
/// about delays, and only completes the table.
/// </summary>
/// <param name="labels">Null if the table shows no delays.</param>
/// <param name="key">The column by which outcomes are reported; null for the rows' positions.</param>
/// <param name="read">Streams some columns of all rows, and may block.</param>
public sealed class TableCases(
    RetrainedTask task,
    DatasetManifest table,
    MatureLabels? labels,
    string? key,
    Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
)
{
    /// <summary>Only this many of the newest rows become cases.</summary>
    public const int MaxCases = OutcomeDelays.MaxCases;

    /// <summary>The column with the rows' dates; null if there is none.</summary>
    public DatasetColumn? TimeColumn =>
        FindDates(MatureLabels.TimeOf(task.Config, table), table.Schema);

    /// <summary>Returns the key in a cell, in its one spelling; null if the cell has none.</summary>
    public static string? KeyAt(DatasetColumn column, ColumnBatch keys, int row) =>
        RowId.TextOf(column, keys, row) is { } text && KeptColumns.IsKey(text)
            ? ValueText.ToKey(text)
            : null;

    /// <summary>Returns the date in a cell; null if it is missing, or if there is no such column.</summary>
    public static DateTimeOffset? DateAt(ColumnBatch? dates, int row) =>
        dates is null || dates.Missing?[row] == true
            ? null
            : new(DatasetDates.ToDate(dates.Integers![row]));

    /// <summary>Returns the newest rows, oldest first, without holding the others.</summary>
    public static IReadOnlyList<TableRow> TakeNewest(IEnumerable<TableRow> rows, int limit)
    {
        PriorityQueue<TableRow, (DateTimeOffset?, long)> newest = new();
        foreach (var row in rows)
        {
            if (newest.Count < limit)
                newest.Enqueue(row, row.Order);
            else
                newest.EnqueueDequeue(row, row.Order);
        }

        return [.. newest.UnorderedItems.Select(each => each.Element).OrderBy(row => row.Order)];
    }

    /// <summary>Streams the rows that have a key.</summary>
    public IEnumerable<TableRow> Read()
    {
        var keyColumn = table.Schema.FirstOrDefault(column => column.Name == key);
        if (key is not null && keyColumn is null)
            yield break;

        var label = table.Schema.First(column => column.Name == task.Label);
        var time = TimeColumn;
        var known = time is null ? null : FindDates(task.Config.Outcomes?.KnownAt, table.Schema);
        List<string> names =
        [
            .. new[] { label.Name, key, time?.Name, known?.Name, labels?.TimeColumn }
                .OfType<string>()
                .Distinct(),
        ];
        var position = -1L;
        foreach (var batch in read(names))
        {
            var truths = Find(label.Name)!;
            var keys = Find(key);
            var dates = Find(time?.Name);
            var arrivals = Find(known?.Name);
            var times = Find(labels?.TimeColumn);
            for (var row = 0; row < batch.Rows; row++)
            {
                position++;
                var truth = LabelColumns.Read(label, truths, row, task.IsClassifier);
                var text = keys is null
                    ? position.ToString(CultureInfo.InvariantCulture)
                    : KeyAt(keyColumn!, keys, row);
                if (text is not null && FindState(truth, times, row) is { } state)
                    yield return new(
                        position,
                        text,
                        state,
                        DateAt(dates, row),
                        truth,
                        truth is null ? null : DateAt(arrivals, row)
                    );
            }

            ColumnBatch? Find(string? name) =>
                name is null ? null : batch.Columns[names.IndexOf(name)];
        }
    }

    /// <summary>Returns the cases, oldest first.</summary>
    /// <param name="exportedAt">When the table was imported. Its dates may be on any clock, so its end is taken to be this time.</param>
    /// <param name="oldest">Earlier predictions accept no outcomes.</param>
    public IReadOnlyList<TableCase> Find(DateTimeOffset exportedAt, DateTimeOffset oldest)
    {
        if (exportedAt < oldest)
            return [];

        var end = DateTimeOffset.MinValue;
        var rows = TakeNewest(Read().Where(IsUnsettled), MaxCases);
        var shift = end < exportedAt ? exportedAt - end : TimeSpan.Zero;
        return [.. rows.Select(Date).OfType<TableCase>().OrderBy(each => each.At)];

        bool IsUnsettled(TableRow row)
        {
            if (row.Time > end)
                end = row.Time.Value;
            if (row.KnownAt > end)
                end = row.KnownAt.Value;
            return row.State is not TableRowState.Labeled;
        }

        TableCase? Date(TableRow row) =>
            (row.State, Move(row.Time) ?? exportedAt) switch
            {
                (TableRowState.Young, var at) when at >= oldest => new(
                    row,
                    at,
                    LoggedPrediction.OfYoungRow,
                    Move(row.KnownAt)
                ),
                (TableRowState.Defaulted, var at) when at >= oldest => new(
                    row,
                    at,
                    LoggedPrediction.OfOpenRow
                ),
                (TableRowState.Open or TableRowState.Young, _)
                    when labels is not { HasDefault: true } => new(
                    row,
                    exportedAt,
                    LoggedPrediction.OfOpenRow
                ),
                _ => null,
            };

        DateTimeOffset? Move(DateTimeOffset? time) =>
            time + shift > exportedAt ? exportedAt : time + shift;
    }

    private static DatasetColumn? FindDates(string? name, IReadOnlyList<DatasetColumn> schema) =>
        schema.FirstOrDefault(column => column.Name == name && column.Kind is ColumnKind.Date);

    private TableRowState? FindState(GroundTruth? truth, ColumnBatch? times, int row) =>
        labels?.IsYoung(times!, row) is true ? TableRowState.Young
        // The labels that an earlier import had are lost, so the late ones alone would be a selection.
        : labels?.IsMature(times!, row) is false ? null
        : truth is not null ? TableRowState.Labeled
        : labels is { HasDefault: true } ? TableRowState.Defaulted
        : TableRowState.Open;
}
