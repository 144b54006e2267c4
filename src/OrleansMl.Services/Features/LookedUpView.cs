using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Windows;
using OrleansMl.Services.Features.Segments;

namespace OrleansMl.Services.Features;

/// <summary>Features looked up by key and time.</summary>
/// <param name="columns">The columns to add.</param>
/// <param name="schema">The columns of the rows that it is joined to.</param>
/// <param name="requested">The features' indexes in the view, in column order.</param>
/// <param name="files">The view's events.</param>
internal sealed class LookedUpView(
    IReadOnlyList<DatasetColumn> columns,
    FeatureViewPlan plan,
    IReadOnlyList<DatasetColumn> schema,
    int[] requested,
    OpenedView files
) : JoinedView(columns)
{
    // The number of lookups batched to overlap their memory latency.
    private const int BatchSize = 32;

    private readonly FeatureOrigin _origin = columns[0].Feature!;
    private readonly TimelineCache _timelines = new();
    private readonly bool _hasMixedKey =
        JoinCounts.FindMixedKey(plan, columns[0].Feature!, schema) is not null;

    public override ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        JoinCounts counts,
        CancellationToken stop
    )
    {
        var found = new ColumnBatch[Columns.Count];
        for (var i = 0; i < found.Length; i++)
            found[i] = ColumnSink.Allocate(Columns[i], rows.Rows);
        var sink = new ColumnSink(found);
        var keyed = rows.KeysOf(_origin.Keys, [.. plan.Keys.Select(key => key.Kind)]);
        var ownTimes = FindOwnEventTimes(rows);
        var timelines = new TimelineCursor(_timelines);
        for (var start = 0; start < rows.Rows; start += BatchSize)
        {
            var batch = keyed.Order.AsSpan(start, Math.Min(BatchSize, rows.Rows - start));
            Prefetch(keyed, batch, rows.Moments);
            foreach (var row in batch)
            {
                sink.Row = row;
                counts.Add(
                    Read(keyed, MomentOf(rows.Moments, ownTimes, row), timelines, counts, ref sink)
                );
            }
        }
        return new(found);
    }

    public override void Dispose() => files.Dispose();

    private void Prefetch(RowKeys keyed, ReadOnlySpan<int> rows, ColumnBatch? moments)
    {
        Span<ulong> hashes = stackalloc ulong[rows.Length];
        Span<long> times = stackalloc long[rows.Length];
        for (var i = 0; i < rows.Length; i++)
        {
            hashes[i] = keyed.Hashes[rows[i]];
            times[i] = plan.Reader.IsStatic ? 0 : moments!.Integers![rows[i]];
        }
        files.Segments.Prefetch(hashes, times);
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
        if (plan.Reader.IsStatic)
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
        TimelineCursor timelines,
        JoinCounts counts,
        ref ColumnSink sink
    )
    {
        var key = keyed[sink.Row];
        if (key.IsEmpty || moment is not { } read)
        {
            FeatureReader.WriteAllMissing(requested, ref sink);
            return FeatureStatus.Unseen;
        }

        var hash = keyed.Hashes[sink.Row];
        var (status, newest) = files.Segments.Read(hash, key, read, requested, ref sink, timelines);
        if (_hasMixedKey && status is FeatureStatus.Unseen && !files.Segments.Contains(hash, key))
            counts.UnknownKeys++;

        // An event that has left every window gives the row no value.
        return read.At - newest >= plan.Reader.MaxAge ? FeatureStatus.Unseen : status;
    }
}
