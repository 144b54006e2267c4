namespace OrleansMl.Learners.Detection;

/// <summary>
/// Learns how extreme one statistic gets in one direction, from its maximum in each block of events.
/// An excursion thus counts about once, and is not compared with its own beginning. All probabilities are per block.
/// </summary>
internal struct TailMonitor
{
    /// <summary>The shape of the generalized Pareto tail beyond the largest value. It also allows for the uncertain scale.</summary>
    private const double Shape = 0.2;

    /// <summary>The fraction of blocks with a new maximum beyond which the statistic has a trend.</summary>
    private const double Trend = 0.12;

    private const float MinRecordRate = 1e-6f;
    private const float RecordSmoothing = 0.02f;
    private const int CautionPriorBlocks = 10;

    private TailSketch _tail;
    private double _blockMaximum;

    /// <summary>The scale of the tail beyond the largest value; positive after the first block.</summary>
    private float _scale;

    /// <summary>The recent fraction of blocks with a new maximum.</summary>
    private float _recordRate;

    public readonly bool IsEmpty => _tail.IsEmpty;

    public readonly float Blocks => _tail.Total;

    public readonly double Largest => _tail.Largest;

    /// <summary>In a trend, new maxima are frequent, and no value up to the largest is rarer than they are.</summary>
    private readonly double LeastProbability => Math.Max(_tail.AtLargest, _recordRate - Trend);

    /// <summary>Returns the probability that a block reaches the value.</summary>
    public readonly double Probability(double value) =>
        value <= Largest
            ? Math.Max(LeastProbability, _tail.Survival(value))
            : LeastProbability * Math.Pow(1 + Shape * (value - Largest) / _scale, -1 / Shape);

    /// <summary>The inverse of <see cref="Probability"/>.</summary>
    public readonly double Threshold(double probability) =>
        probability > LeastProbability
            ? _tail.Quantile(probability)
            : Largest + _scale * (Math.Pow(LeastProbability / probability, Shape) - 1) / Shape;

    public void Add(double value, bool startsBlock) =>
        _blockMaximum = startsBlock ? value : Math.Max(_blockMaximum, value);

    /// <param name="unit">The noise, in the unit of the statistic; positive.</param>
    public void EndBlock(in TailSettings settings, double unit, float retention)
    {
        var isRecord = !_tail.IsEmpty && _blockMaximum > Largest;
        // The lower limit avoids slow arithmetic with subnormal numbers.
        _recordRate = Math.Max(
            MinRecordRate,
            _recordRate + RecordSmoothing * ((isRecord ? 1 : 0) - _recordRate)
        );
        _tail.Add(
            isRecord
                ? Math.Min(_blockMaximum, Largest + settings.Reach * (double)_scale)
                : _blockMaximum,
            retention
        );
        var scale = Math.Max(_tail.MeanExcess(), settings.Resolution * unit);
        _scale = (float)
            Math.Min(
                scale * (1 + settings.Caution / (_tail.Total + CautionPriorBlocks)),
                float.MaxValue
            );
    }

    public readonly void Write(BinaryWriter writer)
    {
        _tail.Write(writer);
        writer.Write(_blockMaximum);
        writer.Write(_scale);
        writer.Write(_recordRate);
    }

    public void Read(BinaryReader reader)
    {
        _tail.Read(reader);
        _blockMaximum = reader.ReadDouble();
        _scale = reader.ReadSingle();
        _recordRate = reader.ReadSingle();
    }
}
