using Microsoft.ML.Data;

namespace OrleansMl.Benchmarks.Samples;

/// <summary>A row of the sentiment sample for Razor pages.</summary>
internal sealed class Review
{
    [LoadColumn(0)]
    public string Text { get; set; } = "";

    [LoadColumn(1)]
    public bool Label { get; set; }
}
