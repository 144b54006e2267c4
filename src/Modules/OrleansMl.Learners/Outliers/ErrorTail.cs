namespace OrleansMl.Learners.Outliers;

/// <summary>
/// Widens the plausible range for targets with heavy tails, whose large values differ from each other, unlike sentinel values. Stored as JSON.
/// </summary>
internal sealed class ErrorTail
{
    private const int MaxValues = 8;
    private const double MaxWidth = 10;

    // These balance when one event in about 2,500 is beyond the range.
    private const double Growth = 1.3;
    private const double Decay = 0.9999;

    public double Width { get; set; } = 1;

    /// <summary>The latest distinct values of limited events.</summary>
    public double[] Values { get; set; } = [];

    public void AddPlausible() => Width = Math.Max(1, Width * Decay);

    /// <param name="excess">The error, as a multiple of the largest plausible one.</param>
    public void AddLimited(double value, double excess)
    {
        if (!Values.Contains(value) && excess * Width < MaxWidth)
            Width *= Growth;
        Values = [.. Values.Prepend(value).Distinct().Take(MaxValues)];
    }
}
