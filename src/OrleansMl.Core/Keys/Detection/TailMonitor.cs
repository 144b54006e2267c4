namespace OrleansMl.Core.Keys.Detection;

/// <summary>
/// Learns how extreme one statistic gets in one direction. A statistic whose consecutive values are correlated is learned as
/// the maximum of each block of events, so that an excursion counts once and is not compared with its own beginning.
/// </summary>
internal struct TailMonitor
{
    private TailSketch _tail;
    private double _blockMaximum;

    /// <summary>The recent fraction of blocks with a new maximum. In a trend, a new maximum is no surprise.</summary>
    private float _recordRate;

    public readonly double Surprise(double value, double resolution) =>
        _tail.Surprise(value, resolution, _recordRate);

    public readonly double Threshold(double probability, double resolution) =>
        _tail.Threshold(probability, resolution, _recordRate);

    /// <param name="index">The event's position in its block.</param>
    /// <param name="reach">How far one value can extend the tail, in units of its spread.</param>
    public void Add(double value, int index, int blockLength, double reach)
    {
        _blockMaximum = index == 0 ? value : Math.Max(_blockMaximum, value);
        if (index < blockLength - 1)
            return;
        var isRecord = !_tail.IsEmpty && _blockMaximum > _tail.Largest;
        _recordRate +=
            (float)Tuning.RecordRate * ((isRecord ? (float)Tuning.RecordW : 0) - _recordRate);
        if (_recordRate < 1e-9f)
            _recordRate = 0;
        var learned =
            isRecord && _tail.Spread > 0
                ? Math.Min(_blockMaximum, _tail.Largest + reach * _tail.Spread)
                : _blockMaximum;
        _tail.Add(learned, 1 - blockLength / (float)Tuning.Memory);
    }

    public readonly void Write(BinaryWriter writer)
    {
        _tail.Write(writer);
        writer.Write(_blockMaximum);
        writer.Write(_recordRate);
    }

    public void Read(BinaryReader reader)
    {
        _tail.Read(reader);
        (_blockMaximum, _recordRate) = (reader.ReadDouble(), reader.ReadSingle());
    }
}
