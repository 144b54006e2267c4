using Microsoft.ML.Data;

namespace OrleansMl.Benchmarks.Samples;

/// <summary>A row of the sentiment sample.</summary>
internal sealed class Comment
{
    [LoadColumn(0)]
    public bool Label { get; set; }

    [LoadColumn(2)]
    public string Text { get; set; } = "";
}
