namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>A threshold without a jump: 0 up to <paramref name="Low"/>, 1 from <paramref name="High"/>, and linear in between.</summary>
public readonly record struct Ramp(double Low, double High)
{
    public double At(double value) => Math.Clamp((value - Low) / (High - Low), 0, 1);
}
