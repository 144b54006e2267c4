using System.Buffers;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Windows;

namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>
/// Runs a scenario through the product: document, plan, SQL, feature file and reader. With a topic, the second half of the rows is
/// merged into the file's blocks, as a silo does with the events that arrived after the file was published.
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
    private readonly IFeatureFileWriter _writer;
    private readonly IFeatureFile _file;
    private readonly Dictionary<string, byte[]> _merged = [];

    public StoredWindows(WindowScenario scenario, IFeatureFiles files, IRowExpressions sql)
    {
        _plan = FeatureViewPlan.Of(
            FeatureViewDocument.Parse(scenario.Document),
            "sales",
            [.. Table.Select(c => new DatasetColumn { Name = c.Name, Kind = c.Kind })]
        );
        var inFile = scenario.HasTopic ? scenario.Sales.Count / 2 : scenario.Sales.Count;
        using var rows = new SourceRowConverter(_plan, sql);

        _writer = files.Create(_plan.Layout, inFile, byContent: scenario.HasTopic);
        Feed(rows, [.. scenario.Sales.Take(inFile)], _writer.Add);
        _writer.Write(CancellationToken.None);
        _file = files.Open(_writer.FilePath);

        Feed(rows, [.. scenario.Sales.Skip(inFile)], Merge);
    }

    public object?[] Read(WindowRead read, TimelineCache? timelines)
    {
        int[] all = [.. Enumerable.Range(0, WindowFeature.All.Count)];
        var sink = new Sink(new object?[all.Length]);
        var moment = new FeatureReadTime(DatasetDates.Of(read.At), read.IsExclusive);
        if (TryFind(Encoding.UTF8.GetBytes($"{read.Shop}"), out var events))
            _plan.Reader.Read(events, moment, all, ref sink, timelines?.Find(events));
        else
            _plan.Reader.ReadUnseen(all, ref sink);
        GC.KeepAlive(_file);
        return sink.Values;
    }

    public void Dispose() => _writer.Dispose();

    private bool TryFind(ReadOnlySpan<byte> key, out FeatureBlock events)
    {
        if (!_merged.TryGetValue(Encoding.UTF8.GetString(key), out var block))
            return _file.TryFind(FeatureEvents.HashOf(key), key, out events);
        events = new FeatureBlock(block, _file.Layout);
        return true;
    }

    private void Merge(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content)
    {
        var events = new FeatureEvents(_plan.Layout, byContent: true);
        if (TryFind(key, out var earlier))
            events.AddBlock(earlier);
        var record = new byte[FeatureEvents.RecordSize(key.Length, content.Length)];
        FeatureEvents.WriteRecord(FeatureEvents.HashOf(key), key, content, record);
        events.AddRecords(record);

        var block = new ArrayBufferWriter<byte>();
        events.Write(block, (_, _) => { });
        _merged[Encoding.UTF8.GetString(key)] = block.WrittenSpan.ToArray();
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
