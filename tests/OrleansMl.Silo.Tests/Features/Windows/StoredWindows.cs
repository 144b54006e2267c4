using System.Buffers;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Core.Features.Windows;

namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>
/// Runs a scenario through the product: document, plan, SQL, segments and reader. With a topic, the second half of the rows is
/// merged with the segments' blocks, as a silo does with the events that arrived after the view was published.
/// </summary>
internal sealed class StoredWindows : IDisposable
{
    private static readonly (string Name, ColumnKind Kind, Func<Sale, object?> Value)[] Table =
    [
        ("shop", ColumnKind.Integer, sale => sale.Shop),
        ("sold", ColumnKind.Date, sale => sale.Sold),
        ("booked", ColumnKind.Date, sale => sale.Booked),
        ("published_at", ColumnKind.Date, sale => sale.Booked),
        ("receipt", ColumnKind.Text, sale => sale.Receipt),
        ("amount", ColumnKind.Number, sale => sale.Amount),
        ("units", ColumnKind.Integer, sale => sale.Units),
        ("city", ColumnKind.Text, sale => sale.City),
        ("due", ColumnKind.Date, sale => sale.Due),
        ("paid", ColumnKind.Boolean, sale => sale.Paid),
    ];

    private readonly FeatureViewPlan _plan;
    private readonly IFeatureFiles _files;
    private readonly List<IFeatureFileWriter> _writers = [];
    private readonly FeatureSegments _segments;
    private readonly Dictionary<string, List<byte[]>> _tail = [];
    private readonly Dictionary<string, byte[]> _merged = [];

    public StoredWindows(
        WindowScenario scenario,
        int segments,
        IFeatureFiles files,
        IRowExpressions sql
    )
    {
        _files = files;
        _plan = FeatureViewPlan.Of(
            FeatureViewDocument.Parse(scenario.Document),
            "sales",
            [.. Table.Select(c => new DatasetColumn { Name = c.Name, Kind = c.Kind })]
        );
        var inFiles =
            scenario.HasTopic && scenario.HasTail ? scenario.Sales.Count / 2 : scenario.Sales.Count;
        using var rows = new SourceRowConverter(_plan, sql);

        List<IFeatureFile> written = [];
        List<IFeatureFile> all = [];
        foreach (var sales in scenario.Sales.Take(inFiles).Chunk((inFiles / segments) + 1))
        {
            var writer = Create();
            Feed(rows, [.. sales], writer.Add);
            var own = writer.Write(isComplete: false, CancellationToken.None);
            written.Add(files.Open(writer.FilePath));
            all.Add(written[^1]);

            writer = Create();
            var overlap = new SegmentLinker(written, _plan).Link(
                writer.Add,
                CancellationToken.None
            );
            Counts = (
                Counts.Keys + own.Keys - overlap.Keys,
                Counts.Corrected + (own.Corrected ?? 0) + overlap.Corrected,
                Counts.SameTime + (own.SameTime ?? 0) + overlap.SameTime
            );
            if (!overlap.HasCorrections)
                continue;

            writer.Write(isComplete: true, CancellationToken.None);
            all.Add(files.Open(writer.FilePath));
        }
        _segments = new FeatureSegments(all, _plan);

        Feed(rows, [.. scenario.Sales.Skip(inFiles)], AddToTail);
        foreach (var (key, records) in _tail)
            _merged[key] = Merge(Encoding.UTF8.GetBytes(key), records);
    }

    public (long Keys, long Corrected, long SameTime) Counts { get; }

    public (object?[] Values, (FeatureStatus, long) Newest) Read(
        WindowRead read,
        TimelineCursor? timelines
    )
    {
        int[] all = [.. Enumerable.Range(0, _plan.Reader.Features.Count)];
        var sink = new Sink(new object?[all.Length]);
        var moment = new FeatureReadTime(DatasetDates.Of(read.At), read.IsExclusive);
        var key = Encoding.UTF8.GetBytes($"{read.Shop}");
        var newest = _merged.TryGetValue($"{read.Shop}", out var block)
            ? _plan.Reader.Read(new FeatureBlock(block, _plan.Layout), moment, all, ref sink)
            : _segments.Read(FeatureEvents.HashOf(key), key, moment, all, ref sink, timelines);
        return (sink.Values, newest);
    }

    public void Dispose() => _writers.ForEach(writer => writer.Dispose());

    private IFeatureFileWriter Create()
    {
        _writers.Add(_files.Create(_plan.Layout, events: 1, byContent: _plan.HasTopic));
        return _writers[^1];
    }

    private void AddToTail(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content)
    {
        var record = new byte[FeatureEvents.RecordSize(key.Length, content.Length)];
        FeatureEvents.WriteRecord(FeatureEvents.HashOf(key), key, content, record);
        _tail.TryAdd(Encoding.UTF8.GetString(key), []);
        _tail[Encoding.UTF8.GetString(key)].Add(record);
    }

    private byte[] Merge(byte[] key, List<byte[]> records)
    {
        var events = new FeatureEvents(_plan.Layout, byContent: true);
        _segments.CopyTo(events, FeatureEvents.HashOf(key), key);
        records.ForEach(record => events.AddRecords(record));

        var block = new ArrayBufferWriter<byte>();
        events.Write(block, (_, _) => { });
        return block.WrittenSpan.ToArray();
    }

    private void Feed(
        SourceRowConverter rows,
        List<Sale> sales,
        SourceRowConverter.EventCallback take
    ) => rows.Read([.. _plan.Columns.Select(column => ToBatch(column, sales))], sales.Count, take);

    private static ColumnBatch ToBatch(DatasetColumn column, List<Sale> sales)
    {
        var batch = ColumnBatch.Of(column.Kind, sales.Count);
        var valueOf = Table.Single(c => c.Name == column.Name).Value;
        foreach (var (row, sale) in sales.Index())
        {
            switch (valueOf(sale))
            {
                case long integer:
                    batch.Integers![row] = integer;
                    break;
                case DateTime time:
                    batch.Integers![row] = DatasetDates.Of(time);
                    break;
                case double number:
                    batch.Numbers![row] = number;
                    break;
                case bool flag:
                    batch.Booleans![row] = flag;
                    break;
                case string text:
                    batch.Texts![row] = text;
                    break;
                default:
                    batch.SetMissing(row);
                    break;
            }
        }
        return batch;
    }

    private sealed record Sink(object?[] Values) : IFeatureSink
    {
        public void Number(int place, double value) => Values[place] = value;

        public void Integer(int place, long value) => Values[place] = value;

        public void Boolean(int place, bool value) => Values[place] = value;

        public void Text(int place, ReadOnlySpan<byte> utf8) =>
            Values[place] = Encoding.UTF8.GetString(utf8);

        public void Missing(int place) => Values[place] = null;
    }
}
