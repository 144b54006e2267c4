namespace OrleansMl.Benchmarks.Samples;

/// <summary>One side's result on one split.</summary>
internal sealed record SampleScore(double Score, double CpuSeconds);
