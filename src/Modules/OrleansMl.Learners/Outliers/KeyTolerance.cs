using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Outliers;

/// <summary>
/// Distinguishes a key's gross errors from its real changes. Each outlier widens the range that the key accepts, so the further a change
/// goes, the more events must confirm it.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal struct KeyTolerance
{
    private const double Growth = 3;
    private const double SuspectGrowth = 1.5;
    private const double Decay = 0.8;
    private const double SimilarFraction = 0.3;
    private const int EventsOfNewLevel = 3;

    private double _width;
    private double _lastError;
    private double _lastJump;
    private int _run;

    public static KeyTolerance Read(BinaryReader reader) =>
        new()
        {
            _width = reader.ReadDouble(),
            _lastError = reader.ReadDouble(),
            _lastJump = reader.ReadDouble(),
            _run = reader.ReadInt32(),
        };

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write(_width);
        writer.Write(_lastError);
        writer.Write(_lastJump);
        writer.Write(_run);
    }

    /// <param name="errorExcess">The error, as a multiple of the largest plausible one.</param>
    /// <param name="inputExcess">The same for the most extreme input.</param>
    /// <param name="isRepeated">Whether an earlier outlier had the same value, as sentinel values do.</param>
    public Plausibility Check(double error, double errorExcess, double inputExcess, bool isRepeated)
    {
        var width = Math.Max(1, _width);
        var excess = Math.Max(errorExcess, inputExcess);
        var continuesRun = _run > 0 && errorExcess > 1 && IsSimilar(error, _lastError);
        _lastError = error;
        if (excess <= width && !continuesRun)
        {
            _run = 0;
            _width = Math.Max(Decay * width, excess > 1 ? 2 * excess : 1);
            return Plausibility.Plausible;
        }

        _run = continuesRun ? _run + 1 : 1;
        var returns = continuesRun && IsSimilar(error, -_lastJump);
        if (returns || (_run >= EventsOfNewLevel && excess <= width))
        {
            this = new() { _lastJump = returns ? 0 : error, _width = 2 * inputExcess };
            return Plausibility.NewLevel;
        }

        _width = width * (isRepeated || inputExcess > 1 ? SuspectGrowth : Growth);
        return Plausibility.Limited;
    }

    /// <summary>Checks an event from the past, which cannot confirm or interrupt a change.</summary>
    public readonly Plausibility CheckLate(double excess) =>
        excess <= Math.Max(1, _width) ? Plausibility.Plausible : Plausibility.Limited;

    private static bool IsSimilar(double error, double other) =>
        Math.Abs(error - other) <= SimilarFraction * Math.Abs(error);
}
