namespace OrleansMl.Learners.Detection;

/// <summary>
/// Rates a value by its ratio to the usual lowest or highest value at that hour of the week. The errors of counts grow with their level,
/// so an outage can be a small error and yet an extreme ratio. It applies only to series without negative values.
/// </summary>
/// <param name="side">1 for the highest values, -1 for the lowest.</param>
internal sealed class WeeklyExtremes(int side)
{
    private const long Hour = 3_600_000;
    private const int Hours = 168;
    private const int Weeks = 3;

    // A byte holds a value's logarithm, from about 1e-10 to 1e15.
    private const byte Unknown = 0;
    private const byte Zero = 1;
    private const int CodeOfOne = 105;
    private const double CodesPerDoubling = 3;

    private const int LeastBlocks = 8;

    private static readonly double[] Values =
    [
        .. Enumerable
            .Range(0, byte.MaxValue + 1)
            .Select(code => code <= Zero ? 0 : Math.Pow(2, (code - CodeOfOne) / CodesPerDoubling)),
    ];
    private static readonly TailSettings Drops = new(
        Weight: 0.2,
        Resolution: 0.02,
        Reach: 4,
        Caution: 14
    );
    private static readonly TailSettings Rises = Drops with { Weight = 0.02 };

    /// <summary>For each hour, its extremes in the last weeks, newest first.</summary>
    private readonly byte[] _codes = new byte[Hours * Weeks];
    private TailMonitor _tail;
    private long _hour;
    private double _extreme = double.NaN;
    private bool _isBlockOpen;

    public bool IsReady => _tail.Blocks >= LeastBlocks;

    public TailSettings Settings => side > 0 ? Rises : Drops;

    /// <summary>Returns the median of the hour's extremes; NaN if the hour is not known yet.</summary>
    public double Usual(long time)
    {
        var codes = CodesOf(time / Hour);
        if (codes[1] == Unknown)
            return double.NaN;

        var low = Math.Min(codes[0], codes[1]);
        var high = Math.Max(codes[0], codes[1]);
        return Values[side > 0 && codes[2] == Unknown ? high : Math.Clamp(codes[2], low, high)];
    }

    /// <summary>Returns the logarithm of the ratio, positive on this side; NaN without a usual value.</summary>
    /// <param name="unit">The smallest positive value, which is added to both.</param>
    public double Ratio(double value, double usual, double unit) =>
        side * Math.Log((Math.Max(0, value) + unit) / (usual + unit));

    /// <summary>Returns the probability that a block reaches a ratio.</summary>
    public double Probability(double ratio) => IsReady ? _tail.Probability(ratio) : 1;

    /// <summary>Returns the factor whose logarithm has that probability; NaN while there are too few blocks.</summary>
    public double Factor(double probability, double leastRatio) =>
        IsReady ? Math.Exp(side * Math.Max(leastRatio, _tail.Threshold(probability))) : double.NaN;

    public void AddRatio(double ratio)
    {
        if (double.IsNaN(ratio))
            return;
        _tail.Add(Math.Max(0, ratio), startsBlock: !_isBlockOpen);
        _isBlockOpen = true;
    }

    public void AddValue(long time, double value)
    {
        if (time / Hour != _hour && !double.IsNaN(_extreme))
        {
            var codes = CodesOf(_hour);
            codes[..^1].CopyTo(codes[1..]);
            codes[0] =
                _extreme > 0
                    ? (byte)
                        Math.Clamp(
                            Math.Round(CodeOfOne + CodesPerDoubling * Math.Log2(_extreme)),
                            Zero,
                            byte.MaxValue
                        )
                    : Zero;
            _extreme = double.NaN;
        }
        _hour = time / Hour;
        _extreme = side > 0 ? double.MaxNumber(_extreme, value) : double.MinNumber(_extreme, value);
    }

    public void EndBlock(float retention)
    {
        if (_isBlockOpen)
            _tail.EndBlock(Settings, unit: 1, retention);
        _isBlockOpen = false;
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(_codes);
        _tail.Write(writer);
        writer.Write(_hour);
        writer.Write(_extreme);
        writer.Write(_isBlockOpen);
    }

    public void Read(BinaryReader reader)
    {
        reader.ReadExactly(_codes);
        _tail.Read(reader);
        _hour = reader.ReadInt64();
        _extreme = reader.ReadDouble();
        _isBlockOpen = reader.ReadBoolean();
    }

    private Span<byte> CodesOf(long hour) =>
        _codes.AsSpan((int)((hour % Hours + Hours) % Hours) * Weeks, Weeks);
}
