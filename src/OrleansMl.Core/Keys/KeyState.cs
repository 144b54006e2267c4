using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Keys.Detection;

namespace OrleansMl.Core.Keys;

/// <summary>What a learner stores for one key. Not thread-safe.</summary>
internal sealed class KeyState
{
    private const byte Format = 1;
    private const int RecentOfModel = 10;
    private const int RecentOfDetector = 100;

    // Per event: position, Unix milliseconds, actual, predicted, and then the shared prediction or lower, upper, score and flags.
    // Numbers instead of objects keep a million keys cheap for the garbage collector.
    private double[] _recent = [];

    public long Events { get; private set; }

    /// <summary>The summed reduction of the loss, or a detector's number of anomalies.</summary>
    public double Gain { get; private set; }

    /// <summary>When a detector's latest event was published, in UTC ticks; 0 for a model.</summary>
    public long ArrivalTicks { get; private set; }

    /// <summary>The sums of <see cref="MixedEffects"/>.</summary>
    public double[]? Sums { get; set; }

    public SeriesDetector? Detector { get; set; }

    /// <summary>An estimate of the memory in use, including the key's entry in a dictionary.</summary>
    public int Bytes =>
        300
        + (sizeof(double) * (_recent.Length + (Sums?.Length ?? 0)))
        + (Detector is null ? 0 : 4_200);

    private int Width => Detector is null ? 5 : 8;

    private int Capacity => Detector is null ? RecentOfModel : RecentOfDetector;

    public static KeyState Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        if (reader.ReadByte() is not Format and var format)
            throw new InvalidDataException(
                $"A key's state has format {format}, but this release reads format {Format}."
            );

        return new()
        {
            Events = reader.ReadInt64(),
            Gain = reader.ReadDouble(),
            ArrivalTicks = reader.ReadInt64(),
            _recent = ReadNumbers(reader),
            Sums = ReadNumbers(reader) is { Length: > 0 } sums ? sums : null,
            Detector = reader.ReadBoolean() ? SeriesDetector.Read(reader) : null,
        };
    }

    public byte[] ToBytes()
    {
        using var stream = new MemoryStream(Bytes);
        using var writer = new BinaryWriter(stream);
        writer.Write(Format);
        writer.Write(Events);
        writer.Write(Gain);
        writer.Write(ArrivalTicks);
        WriteNumbers(writer, _recent.AsSpan(0, (int)Math.Min(Events, Capacity) * Width));
        WriteNumbers(writer, Sums);
        writer.Write(Detector is not null);
        Detector?.Write(writer);
        return stream.ToArray();
    }

    /// <summary>Counts an event that a model's key has learned.</summary>
    public void Record(
        LoggedEvent logged,
        double actual,
        double predicted,
        double shared,
        double gain
    )
    {
        Gain += gain;
        Append([
            logged.Position,
            logged.PublishedAt.ToUnixTimeMilliseconds(),
            actual,
            predicted,
            shared,
        ]);
    }

    /// <summary>Counts an event that the detector has learned.</summary>
    public void Record(LoggedEvent logged, DateTimeOffset time, double actual, Verdict verdict)
    {
        Gain += verdict.IsAnomaly ? 1 : 0;
        ArrivalTicks = Math.Max(ArrivalTicks, logged.PublishedAt.UtcTicks);
        var flags =
            verdict.IsAnomaly ? 1
            : verdict.IsWarmingUp ? 2
            : 0;
        Append([
            logged.Position,
            time.ToUnixTimeMilliseconds(),
            actual,
            verdict.Expected,
            verdict.Lower,
            verdict.Upper,
            verdict.Score,
            flags,
        ]);
    }

    /// <summary>Lists the most recent events, in the order in which they were learned.</summary>
    public List<KeyEvent> ListRecent()
    {
        List<KeyEvent> events = [];
        for (var index = Math.Max(0, Events - Capacity); index < Events; index++)
        {
            var values = _recent.AsSpan((int)(index % Capacity) * Width, Width);
            events.Add(
                new()
                {
                    Position = (long)values[0],
                    Time = DateTimeOffset.FromUnixTimeMilliseconds((long)values[1]),
                    Actual = values[2],
                    Predicted = values[3],
                    Shared = Detector is null ? values[4] : null,
                    Anomaly = Detector is null
                        ? null
                        : new()
                        {
                            Lower = values[4],
                            Upper = values[5],
                            Score = values[6],
                            IsAnomaly = values[7] is 1,
                            IsWarmingUp = values[7] is 2,
                        },
                }
            );
        }
        return events;
    }

    private static double[] ReadNumbers(BinaryReader reader)
    {
        var numbers = new double[reader.ReadUInt16()];
        reader.ReadExactly(MemoryMarshal.AsBytes(numbers.AsSpan()));
        return numbers;
    }

    private static void WriteNumbers(BinaryWriter writer, ReadOnlySpan<double> numbers)
    {
        writer.Write((ushort)numbers.Length);
        writer.Write(MemoryMarshal.AsBytes(numbers));
    }

    private void Append(ReadOnlySpan<double> values)
    {
        var at = (int)(Events++ % Capacity) * Width;
        if (at == _recent.Length)
            Array.Resize(ref _recent, Math.Clamp(4 * at, 2 * Width, Capacity * Width));
        values.CopyTo(_recent.AsSpan(at));
    }
}
