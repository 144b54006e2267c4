namespace OrleansMl.Learners.Detection;

/// <summary>
/// Corrects raw surprises by how often this key's events have exceeded three reference levels. The raw ones are biased by
/// the correlation of the statistics and by the suppression of repeated alarms, both of which differ between keys.
/// The correction is increasing, so it can be inverted.
/// </summary>
internal sealed class RateCalibration
{
    private const int Levels = 3;

    /// <summary>The number of exceedances that the assumption of no bias is worth.</summary>
    private const double Prior = 5;

    /// <summary>The largest factor by which a probability is corrected.</summary>
    private const double Limit = 4;

    private const float NegligibleCount = 1e-6f;

    private readonly float[] _exceedances = new float[Levels];
    private readonly double[] _corrected = [.. References];
    private float _events;

    /// <summary>The surprises of the probabilities 0.04, 0.008 and 0.001.</summary>
    private static ReadOnlySpan<double> References => [3.219, 4.828, 6.908];

    public double Correct(double raw) => Math.Max(0, Interpolate(raw, References, _corrected));

    public double Invert(double corrected) => Interpolate(corrected, _corrected, References);

    /// <param name="raw">The event's raw surprise, or 0 if it could not raise an alarm.</param>
    public void Add(double raw)
    {
        _events++;
        for (var level = 0; level < Levels && raw > References[level]; level++)
            _exceedances[level]++;
    }

    /// <summary>Updates the correction, which is constant within a block of events.</summary>
    public void EndBlock(float retention)
    {
        _events *= retention;
        for (var level = 0; level < Levels; level++)
        {
            var count = _exceedances[level] < NegligibleCount ? 0 : _exceedances[level] * retention;
            _exceedances[level] = count;
            var bias = (count + Prior) / (_events * Math.Exp(-References[level]) + Prior);
            _corrected[level] = References[level] - Math.Log(Math.Clamp(bias, 1 / Limit, Limit));
        }
    }

    public void Write(BinaryWriter writer)
    {
        writer.WriteAll<float>(_exceedances);
        writer.WriteAll<double>(_corrected);
        writer.Write(_events);
    }

    public void Read(BinaryReader reader)
    {
        reader.ReadAll<float>(_exceedances);
        reader.ReadAll<double>(_corrected);
        _events = reader.ReadSingle();
    }

    private static double Interpolate(
        double value,
        ReadOnlySpan<double> from,
        ReadOnlySpan<double> to
    )
    {
        if (value <= from[0])
            return value - from[0] + to[0];
        for (var level = 1; level < Levels; level++)
        {
            if (value <= from[level])
                return double.Lerp(
                    to[level - 1],
                    to[level],
                    (value - from[level - 1]) / (from[level] - from[level - 1])
                );
        }
        return value - from[^1] + to[^1];
    }
}
