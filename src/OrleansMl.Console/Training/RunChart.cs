using OrleansMl.Console.Charts;

namespace OrleansMl.Console.Training;

/// <summary>The curves of one metric of a run.</summary>
/// <param name="Across">What the horizontal axis counts.</param>
/// <param name="Series">The curves.</param>
public sealed record RunChart(string Metric, string Across, IReadOnlyList<ChartSeries> Series);
