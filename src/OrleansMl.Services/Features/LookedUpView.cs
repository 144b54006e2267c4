using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Windows;

namespace OrleansMl.Services.Features;

/// <summary>Features looked up by key and time.</summary>
/// <param name="source">The display name of the view's source.</param>
/// <param name="columns">The columns to add.</param>
/// <param name="keyKinds">The types of the view's key columns.</param>
/// <param name="schema">The columns of the rows that it is joined to.</param>
/// <param name="requested">The features' indexes in the view, in column order.</param>
/// <param name="notes">The rows of its table that it could not use or treats specially.</param>
/// <param name="file">The view's events.</param>
/// <param name="owner">Owns the file's lifetime.</param>
internal sealed class LookedUpView(
    string source,
    IReadOnlyList<DatasetColumn> columns,
    IReadOnlyList<ColumnKind> keyKinds,
    IReadOnlyList<DatasetColumn> schema,
    FeatureReader reader,
    int[] requested,
    IReadOnlyList<FeatureViewNote> notes,
    IFeatureFile file,
    IDisposable owner
) : JoinedView(columns)
{
    // The number of lookups batched to overlap their memory latency.
    private const int BatchSize = 64;

    private readonly long[] _counts = new long[3];
    private readonly FeatureOrigin _origin = columns[0].Feature!;
    private readonly TimelineCache _timelines = new();
    private long _unknownKeyRows;

    public override string Note
    {
        get
        {
            var all = Math.Max(1, _counts.Sum());
            var unseen = _counts[(int)FeatureStatus.Unseen];
            var old = _counts[(int)FeatureStatus.Outdated];
            var why = reader.IsStatic
                ? "have a key that is not in the table"
                : "have no value available at their timestamp";
            var own = _origin.OwnEventTime is { } column
                ? $" The feature view appears to be computed from the same rows that it is joined to. To prevent leakage, each row sees only events before its own timestamp in column '{column}'."
                : "";
            return $"{source}: {Share(_counts[(int)FeatureStatus.Known])} of the rows have values"
                + (unseen > 0 ? $", {Share(unseen)} {why}" : "")
                + (old > 0 ? $", {Share(old)} have only expired values" : "")
                + "."
                + (_unknownKeyRows > 0 ? DescribeKeyTypes(Share(_unknownKeyRows)) : "")
                + (
                    unseen + old > 0 && Columns.Any(each => each.Kind is ColumnKind.Vector)
                        ? " Missing vectors are filled with zeros."
                        : ""
                )
                + own
                + string.Concat(notes.Select(note => $" {note.Text}"));

            // A few rows must not be rounded to none or to all.
            string Share(long rows) =>
                rows == 0 || rows == all
                    ? $"{100 * rows / all} %"
                    : $"{Math.Clamp(Math.Round(100.0 * rows / all, 1), 0.1, 99.9)} %";
        }
    }

    public override ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        CancellationToken stop
    )
    {
        var found = new ColumnBatch[Columns.Count];
        for (var i = 0; i < found.Length; i++)
            found[i] = ColumnSink.Allocate(Columns[i], rows.Rows);
        var sink = new ColumnSink(found);
        var counts = new long[_counts.Length];
        var keyed = rows.KeysOf(_origin.Keys, keyKinds);
        var ownTimes = FindOwnEventTimes(rows);
        // Rows are visited by key, so the next row often needs the same timelines.
        (int Row, KeyTimelines? Timelines) previous = (-1, null);
        var unknownKeyRows = 0;
        for (var i = 0; i < rows.Rows; i++)
        {
            if (i % BatchSize == 0)
                file.Prefetch(keyed.Ordered.AsSpan(i, Math.Min(BatchSize, rows.Rows - i)));
            sink.Row = keyed.Order[i];
            var moment = MomentOf(rows.Moments, ownTimes, sink.Row);
            counts[(int)Read(keyed, moment, ref previous, ref sink, ref unknownKeyRows)]++;
        }
        for (var i = 0; i < counts.Length; i++)
            Interlocked.Add(ref _counts[i], counts[i]);
        Interlocked.Add(ref _unknownKeyRows, unknownKeyRows);
        return new(found);
    }

    public override void Dispose() => owner.Dispose();

    /// <summary>Warns about a key that holds integers on one side of the join and strings on the other; empty if there is none.</summary>
    private string DescribeKeyTypes(string unmatched)
    {
        foreach (var (name, inView) in _origin.Keys.Zip(keyKinds))
        {
            var inRows = schema.First(column => column.Name == name).Kind;
            if (
                (inRows is ColumnKind.Integer && inView is ColumnKind.Text)
                || (inRows is ColumnKind.Text && inView is ColumnKind.Integer)
            )
                return $" Warning: the key '{name}' holds {FeatureColumns.Describe(inRows)} in these rows but {FeatureColumns.Describe(inView)} in the view. For {unmatched} of the rows, the view has no matching key. The integers may have lost leading zeros (007 became 7), so rows may get missing or wrong features. Import both key columns as text (--column {name}=text), from files that still have the zeros.";
        }
        return "";
    }

    /// <summary>Finds each row's own event time, or else its join time; null: the rows are not events of the view.</summary>
    private ColumnBatch? FindOwnEventTimes(FeatureRequestRows rows)
    {
        if (_origin.OwnEventTime is not { } name)
            return null;
        var place = rows
            .Schema.ToList()
            .FindIndex(column => column.Name == name && column.Kind is ColumnKind.Date);
        return place < 0 ? rows.Moments : rows.Columns[place];
    }

    private FeatureReadTime? MomentOf(ColumnBatch? times, ColumnBatch? ownTimes, int row)
    {
        if (reader.IsStatic)
            return default(FeatureReadTime);
        if (times!.Missing?[row] == true)
            return null;

        var at = times.Integers![row];
        if (ownTimes is null)
            return new FeatureReadTime(at);
        var ownTime = ownTimes.Missing?[row] == true ? at : ownTimes.Integers![row];
        return FeatureReadTime.Before(ownTime, at);
    }

    private FeatureStatus Read(
        RowKeys keyed,
        FeatureReadTime? moment,
        ref (int Row, KeyTimelines? Timelines) previous,
        ref ColumnSink sink,
        ref int unknownKeyRows
    )
    {
        var key = keyed[sink.Row];
        if (key.IsEmpty || moment is null)
        {
            FeatureReader.WriteAllMissing(requested, ref sink);
            return FeatureStatus.Unseen;
        }
        if (!file.TryFind(keyed.Hashes[sink.Row], key, out var events))
        {
            unknownKeyRows++;
            reader.ReadUnseen(requested, ref sink);
            return FeatureStatus.Unseen;
        }

        if (previous.Timelines is null || !key.SequenceEqual(keyed[previous.Row]))
            previous = (sink.Row, _timelines.Find(events));
        return reader.Read(events, moment.Value, requested, ref sink, previous.Timelines).Status;
    }
}
