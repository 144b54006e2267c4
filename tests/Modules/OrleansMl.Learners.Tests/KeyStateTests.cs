using System.Text;
using OrleansMl.Learners.Detection;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Lifecycle;
using OrleansMl.Learners.Ranges;
using OrleansMl.Learners.Versions;
using static System.FormattableString;

namespace OrleansMl.Learners.Tests;

public sealed class KeyStateTests
{
    // The key of the rows below, with one term, in each format.
    private const string StoredPlain =
        "AQIAAAAAAAAAzczMzMzM878AAAAAAAAAAAoAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABBAAAAAAAAADEAAAAAAAAAM"
        + "QAAAAAAAAPA/AAAAAABAj0DNzMzMzMwAQJqZmZmZmQ1AAAAAAAAACkAFAAAAAAAAAABAzczMzMzM5L+amZmZmZm5"
        + "P5qZmZmZmck/MzMzMzMz0z8AAQAAAAAAAAADAAAAAAAA8D+amZmZmZn5vwAAAAAAAAAAAAAAAAIuAHsidXNlciI6"
        + "NywieCI6MC4yNSwic2VsbGVyIjoiYW5uQGV4YW1wbGUub3JnIn0AAAAAAAAAAAAAAAAAAPA/AAAAAAAAEEAAAAAA"
        + "AAAMQAAAAAAAAPj/LQB7InVzZXIiOjcsIngiOjAuNSwic2VsbGVyIjoiYm9iQGV4YW1wbGUub3JnIn0BAAAAAAAA"
        + "AAAAAAAAAPA/zczMzMzMAEAAAAAAAAAKQAAAAAAAAPj/AA==";
    private const string StoredCompact =
        "AgIAAAAAAAAAzczMzMzM878AAAAAAAAAAAoABYCAYhBAYgxAYgxAYvA/U0CPQAfNzMzMzMwQB5qZmZmZmQFhBgUA"
        + "AAAAAAAAAEDNzMzMzMzkv5qZmZmZmbk/mpmZmZmZyT8zMzMzMzPTPwABAAAAAAAAAAMAAAAAAADwP5qZmZmZmfm/"
        + "AAAAAAAAAAAAAAAAAq8ALgAAeyJ1c2VyIjo3LAAieCI6MC4yNSwAInNlbGxlciI6ImFubkBleGFtcGxlLm9yZyJ9"
        + "gGLwP2IQQGIMQGL4/y0AEDUsCmJvYkBleGFtcGxlLm9yZyJ9AQGAB83MzMzMzBBhBoAA";

    private static readonly string[] Rows =
    [
        """{"user":7,"x":0.25,"seller":"ann@example.org"}""",
        """{"user":7,"x":0.5,"seller":"bob@example.org"}""",
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_stored_format_opens_whole(bool isCompact)
    {
        var key = KeyState.Read(Convert.FromBase64String(isCompact ? StoredCompact : StoredPlain));

        Assert.Equal(Rows, key.Samples.Select(sample => Encoding.UTF8.GetString(sample.Row.Span)));
        Assert.Equal(StoredPlain, Convert.ToBase64String(key.ToBytes()));
        Assert.Equal(StoredCompact, Convert.ToBase64String(ToCompact(key)));
    }

    [Fact]
    public void The_compact_format_restores_any_rows_and_numbers()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            var letters =
                round % 3 == 0 ? "a"
                : round % 3 == 1 ? ",a"
                : ",,aaab\0é";
            var longest = 1 << random.Next(1, 12);
            var key = Learn(
                Enumerable
                    .Range(0, random.Next(1, 40))
                    .Select(_ => random.GetString(letters, random.Next(longest))),
                random
            );

            Assert.Equal(key.ToBytes(), KeyState.Read(ToCompact(key)).ToBytes());
        }
    }

    [Fact]
    public void The_compact_format_restores_a_detector()
    {
        var range = new RangeState { Fingerprint = "", Start = 0 };
        var key = new KeyState();
        for (var i = 0; i < 150; i++)
            range.Observe(
                key,
                EventBatch.ToEvent("{}"u8.ToArray(), i),
                DateTimeOffset.UnixEpoch.AddMinutes(i),
                Math.Sin(i),
                new DetectorRules(0.001)
            );

        Assert.Equal(key.ToBytes(), KeyState.Read(ToCompact(key)).ToBytes());
    }

    [Fact]
    public void The_compact_format_does_not_repeat_the_names_of_fields()
    {
        var key = Learn(
            Enumerable
                .Range(0, 16)
                .Select(i =>
                    Invariant(
                        $$"""{"customer_id":"c-1041","basket_value":{{i * 7.25}},"payment_method":"card","items_in_basket":{{i}}}"""
                    )
                )
        );

        Assert.InRange(ToCompact(key).Length, 0, key.ToBytes().Length / 2);
    }

    [Fact]
    public void An_erasure_finds_and_removes_an_event_that_the_next_one_is_coded_against()
    {
        var state = KeyErasure.RemoveEvents(
            Convert.FromBase64String(StoredCompact),
            new HashSet<long> { 0 }
        );

        var key = KeyState.Read(state);
        Assert.Equal(Rows[1], Encoding.UTF8.GetString(Assert.Single(key.Samples).Row.Span));
        Assert.Equal(1, Assert.Single(key.ListRecent()).Position);
        Assert.Equal(-1, state.AsSpan().IndexOf("ann@"u8));
    }

    [Fact]
    public void A_key_keeps_its_latest_samples_faded_and_apart_from_its_copies()
    {
        var random = new Random(1);
        var key = new KeyState { Sums = KeySums.Create(1) };
        List<KeySample> expected = [];
        for (var position = 0; position < 200; position++)
        {
            var copy = key.Copy();
            var before = copy.ToBytes();
            var row = random.GetItems<byte>([1, 2, 3], random.Next(1, 2_200));
            var sample = new KeySample(row, position, Weight: 1, Moment: 3, Score: position);

            key.AddSample(sample, retention: 0.5);

            expected = expected.ConvertAll(each =>
                each with
                {
                    Weight = each.Weight / 2,
                    Moment = each.Moment / 2,
                }
            );
            expected =
                row.Length > 2_048 ? [.. expected.Skip(1)] : [.. expected.TakeLast(15), sample];
            Assert.Equal(expected.Select(Describe), key.Samples.Select(Describe));
            Assert.Equal(before, copy.ToBytes());
        }

        static (string, KeySample) Describe(KeySample sample) =>
            (Convert.ToHexString(sample.Row.Span), sample with { Row = default });
    }

    [Fact]
    public void A_key_with_all_its_samples_allocates_nothing_for_another()
    {
        var key = Learn(Enumerable.Repeat(Rows[0], 40));
        var sample = new KeySample(Encoding.UTF8.GetBytes(Rows[0]), 40, 1, 1, 1);

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 100; i++)
            key.AddSample(sample, retention: 0.9);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private static byte[] ToCompact(KeyState key)
    {
        using var buffer = new MemoryStream();
        return key.ToBytes(KeyFormat.Compact, buffer);
    }

    private static KeyState Learn(IEnumerable<string> rows, Random? random = null)
    {
        var key = new KeyState { Sums = KeySums.Create(1) };
        foreach (var (i, row) in rows.Index())
        {
            var logged = EventBatch.ToEvent(Encoding.UTF8.GetBytes(row), i);
            key.Record(logged, logged.PublishedAt.AddSeconds(i), Draw(), Draw(), Draw(), gain: 1);
            key.AddSample(new(logged.Message.Data, i, Draw(), Draw(), Draw()), retention: 1);
        }
        return key;

        double Draw() =>
            random is null
                ? key.Events + 0.5
                : BitConverter.Int64BitsToDouble(
                    (random.NextInt64() << random.Next(64)) >>> random.Next(64)
                );
    }
}
