namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>A threshold without a jump: 0 up to <paramref name="Low"/>, 1 from <paramref name="High"/>, and linear in between.</summary>
public readonly record struct Ramp(double Low, double High)
{
    /// <summary>Returns a number from 0 to below 1 that is fixed for a hash, and independent of its split.</summary>
    public static double Draw(ulong hash) => SplitAssigner.ToUnit(SplitAssigner.Mix(~hash));

    public double At(double value) => Math.Clamp((value - Low) / (High - Low), 0, 1);
}
