using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Corrections;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Data.Features;

namespace OrleansMl.Data.Tests.Features;

public sealed class FeatureFileTests
{
    private const int Asks = 1_000_000;
    private const int AsksOfTable = 5_000;

    private static readonly PlannedFeature[] Features =
    [
        new("amount", ColumnKind.Number, 0, ColumnKind.Number),
        new("place", ColumnKind.Text, 1, ColumnKind.Text),
        new("visits", ColumnKind.Integer, 2, ColumnKind.Integer),
        new("last_9", ColumnKind.Number, 0, ColumnKind.Number, FeatureAggregation.Last, 9),
        new("count", ColumnKind.Integer, 0, ColumnKind.Number, FeatureAggregation.Count),
        new("sum_7", ColumnKind.Number, 0, ColumnKind.Number, FeatureAggregation.Sum, 7),
        new("mean_12", ColumnKind.Number, 2, ColumnKind.Integer, FeatureAggregation.Mean, 12),
        new("least_5", ColumnKind.Number, 0, ColumnKind.Number, FeatureAggregation.Min, 5),
        new("most", ColumnKind.Integer, 2, ColumnKind.Integer, FeatureAggregation.Max),
        new("places_20", ColumnKind.Integer, 1, ColumnKind.Text, FeatureAggregation.Distinct, 20),
    ];

    /// <summary>Compares with a full scan, bit for bit. Covers late rows, equal timestamps, missing values, TTL expiry and events known in advance.</summary>
    [Fact]
    public void Each_lookup_matches_a_full_scan()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("OML_TEST_SEED") ?? "20260101");
        var random = new Random(seed);
        var all = Enumerable.Range(0, Features.Length).ToArray();
        for (var table = 0; table < Asks / AsksOfTable; table++)
        {
            var (hasKnown, span) = (table % 3 != 0, random.Next(1, 40));
            var keys = random.Next(1, 6);
            long? valid = table % 2 == 0 ? null : random.Next(1, 30);
            List<Row> rows =
            [
                .. Enumerable
                    .Range(0, random.Next(1, 60))
                    .Select(_ => Row.Draw(random, keys, span, hasKnown)),
            ];
            using var writer = Write(rows, hasKnown, memory: table % 5 == 0 ? 0 : 1 << 20);
            var file = new FeatureFile(writer.FilePath);
            var reader = new FeatureReader(Features, valid);
            var sink = new Values(Features.Length);
            for (var ask = 0; ask < AsksOfTable; ask++)
            {
                var (key, at) = (random.Next(keys + 1), (long)random.Next(-5, span + 25));
                var utf8 = Encoding.UTF8.GetBytes($"{key}");
                if (file.Find(FeatureEvents.HashOf(utf8), utf8) is > 0 and var position)
                    reader.Read(file.BlockAt(position), new FeatureReadTime(at), all, ref sink);
                else
                    reader.ReadUnseen(all, ref sink);
                var expected = Look(rows, key, at, hasKnown, valid);
                if (!sink.Found.AsSpan().SequenceEqual(expected))
                    Assert.Fail(
                        $"OML_TEST_SEED={seed}, table {table}, key {key} at {at}: expected {string.Join(", ", expected)}, got {string.Join(", ", sink.Found)}"
                    );
            }
            GC.KeepAlive(file);
        }
    }

    [Fact]
    public void Events_that_are_reordered_and_merged_later_give_the_same_values()
    {
        var random = new Random(7);
        var layout = new FeatureLayout([ColumnKind.Number, ColumnKind.Text], hasKnown: true);
        var writer = new FeatureEventWriter(layout);
        List<byte[]> events =
        [
            .. Enumerable
                .Range(0, 300)
                .Select(i =>
                    writer
                        .Write(
                            random.Next(20),
                            random.Next(20),
                            [
                                new ColumnBatch { Numbers = [random.Next(4)] },
                                new ColumnBatch
                                {
                                    Texts = [random.Next(3) == 0 ? null : $"é{i % 7}"],
                                },
                            ],
                            0
                        )
                        .ToArray()
                ),
        ];
        var expected = Blocks(events, parts: 1);
        for (var trial = 0; trial < 20; trial++)
        {
            random.Shuffle(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(events));
            Assert.Equal(expected, Blocks(events, parts: random.Next(1, 8)));
        }

        // As with a topic, merge new events into those already in the file.
        byte[] Blocks(List<byte[]> all, int parts)
        {
            var key = "k"u8.ToArray();
            byte[]? made = null;
            foreach (var part in all.Chunk((all.Count / parts) + 1))
            {
                var joined = new FeatureEvents(layout, byContent: true);
                if (made is not null)
                    joined.AddBlock(new FeatureBlock(made, layout));
                foreach (var content in part)
                {
                    var record = new byte[FeatureEvents.RecordSize(key.Length, content.Length)];
                    FeatureEvents.WriteRecord(FeatureEvents.HashOf(key), key, content, record);
                    joined.AddRecords(record);
                }
                var target = new System.Buffers.ArrayBufferWriter<byte>();
                joined.Write(target, (_, _) => { });
                made = target.WrittenSpan.ToArray();
            }
            return made!;
        }
    }

    [Fact]
    public void A_file_that_is_not_a_feature_file_is_rejected()
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, new string('x', 200));
        Assert.Throws<InvalidDataException>(() => new FeatureFile(path));
        File.Delete(path);
    }

    /// <summary>An upgrade keeps a view's file, and so its snapshot and publication time, unless the events would change.</summary>
    [Fact]
    public void Files_are_compared_by_their_events_and_not_by_their_layout()
    {
        Row first = new(Key: 1, Time: 5, Known: 5, Amount: 2.5, Place: "north", Visits: 3);
        var second = first with { Time = 6 };
        using var earlier = Write([first, second], hasKnown: true, memory: 0);

        Assert.True(IsSame(first, second));
        Assert.False(IsSame(first));
        Assert.False(IsSame(first, second with { Place = "south" }));
        Assert.False(IsSame(first with { Key = 2 }, second with { Key = 2 }));
        Assert.False(IsSame(first, second, first with { Key = 2 }));

        bool IsSame(params List<Row> rows)
        {
            using var later = Write(rows, hasKnown: true, memory: 0, CorrectionRule.Inferred);
            Assert.NotEqual(File.ReadAllBytes(earlier.FilePath), File.ReadAllBytes(later.FilePath));
            return FileComparison.HaveSameEvents(
                new FeatureFile(earlier.FilePath),
                new FeatureFile(later.FilePath)
            );
        }
    }

    private static FeatureFileWriter Write(
        List<Row> rows,
        bool hasKnown,
        long memory,
        CorrectionRule corrections = CorrectionRule.None
    )
    {
        var layout = new FeatureLayout(
            [ColumnKind.Number, ColumnKind.Text, ColumnKind.Integer],
            hasKnown
        )
        {
            Corrections = corrections,
        };
        var writer = new FeatureFileWriter(layout, 100_000, false, Path.GetTempPath(), memory);
        var events = new FeatureEventWriter(layout);
        ColumnBatch[] values =
        [
            new() { Numbers = [.. rows.Select(row => row.Amount)] },
            new() { Texts = [.. rows.Select(row => row.Place)] },
            new()
            {
                Integers = [.. rows.Select(row => row.Visits ?? 0)],
                Missing = [.. rows.Select(row => row.Visits is null)],
            },
        ];
        for (var i = 0; i < rows.Count; i++)
            writer.Add(
                Encoding.UTF8.GetBytes($"{rows[i].Key}"),
                events.Write(rows[i].Time, rows[i].Known, values, i)
            );
        writer.Write(isComplete: false, CancellationToken.None);
        return writer;
    }

    /// <summary>Computes the expected values by a full scan, following the documented rule.</summary>
    private static string?[] Look(List<Row> rows, int key, long at, bool hasKnown, long? valid)
    {
        var seen = rows.Where(row =>
                row.Key == key && row.Time <= at && (!hasKnown || row.Known <= at)
            )
            .ToList();
        string?[] empty = [null, null, null, null, "0", null, null, null, null, "0"];
        if (seen.Count == 0)
            return empty;
        var newest = seen[0];
        foreach (var row in seen)
        {
            if (
                row.Time > newest.Time
                || (row.Time == newest.Time && (!hasKnown || row.Known >= newest.Known))
            )
                newest = row;
        }
        if (at - newest.Time > valid)
            return empty;
        var inOrder = seen.OrderBy(row => row.Time)
            .ThenBy(row => hasKnown ? row.Known : 0)
            .ToList();
        return
        [
            Text(newest.Amount),
            newest.Place,
            Text(newest.Visits),
            newest.Time <= at - 9 ? null : Text(newest.Amount),
            Text((long?)seen.Count(row => !double.IsNaN(row.Amount))),
            Text(Sum(inOrder.Where(row => row.Time > at - 7).Select(row => row.Amount))),
            Text(Mean(inOrder.Where(row => row.Time > at - 12).Select(row => row.Visits))),
            Text(Least(inOrder.Where(row => row.Time > at - 5).Select(row => row.Amount))),
            Text(seen.Max(row => row.Visits)),
            Text(
                (long?)
                    seen.Where(row => row.Time > at - 20 && row.Place is not null)
                        .Select(row => row.Place)
                        .Distinct()
                        .Count()
            ),
        ];
    }

    private static double Sum(IEnumerable<double> numbers)
    {
        var (sum, any) = (0.0, false);
        foreach (var number in numbers.Where(number => !double.IsNaN(number)))
            (sum, any) = (sum + number, true);
        return any ? sum : double.NaN;
    }

    private static double Least(IEnumerable<double> numbers)
    {
        double[] there = [.. numbers.Where(number => !double.IsNaN(number))];
        return there.Length == 0 ? double.NaN : there.Min();
    }

    private static double Mean(IEnumerable<long?> numbers)
    {
        double[] there = [.. numbers.OfType<long>().Select(number => (double)number)];
        return there.Length == 0 ? double.NaN : there.Sum() / there.Length;
    }

    private static string? Text(double number) =>
        double.IsNaN(number) ? null : number.ToString("R", CultureInfo.InvariantCulture);

    private static string? Text(long? number) => number?.ToString(CultureInfo.InvariantCulture);

    private sealed record Row(
        int Key,
        long Time,
        long Known,
        double Amount,
        string? Place,
        long? Visits
    )
    {
        public static Row Draw(Random random, int keys, int span, bool hasKnown)
        {
            var time = random.Next(span);
            return new Row(
                random.Next(keys),
                time,
                hasKnown ? time + random.Next(-3, 10) : 0,
                random.Next(5) == 0 ? double.NaN : random.Next(100) / 8.0,
                random.Next(4) == 0 ? null : $"place {random.Next(4)}",
                random.Next(4) == 0 ? null : random.Next(9)
            );
        }
    }

    private sealed class Values(int count) : IFeatureSink
    {
        public string?[] Found { get; } = new string?[count];

        public void Number(int place, double value) => Found[place] = Text(value);

        public void Integer(int place, long value) => Found[place] = Text((long?)value);

        public void Boolean(int place, bool value) => Found[place] = $"{value}";

        public void Text(int place, ReadOnlySpan<byte> utf8) =>
            Found[place] = Encoding.UTF8.GetString(utf8);

        public void Missing(int place) => Found[place] = null;

        private static string? Text(double number) => FeatureFileTests.Text(number);

        private static string? Text(long? number) => FeatureFileTests.Text(number);
    }
}
