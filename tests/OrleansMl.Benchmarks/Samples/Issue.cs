using Microsoft.ML.Data;

namespace OrleansMl.Benchmarks.Samples;

/// <summary>A row of the issue sample, with fields, as published.</summary>
internal sealed class Issue
{
    [LoadColumn(0)]
    public string ID = "";

    [LoadColumn(1)]
    public string Area = "";

    [LoadColumn(2)]
    public string Title = "";

    [LoadColumn(3)]
    public string Description = "";
}
