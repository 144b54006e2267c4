namespace OrleansMl.Core.Training.Metrics;

/// <summary>Computes micro-averaged metrics for a multi-label output.</summary>
internal static class TagMetrics
{
    /// <summary>Returns the metrics over all tags; empty if there are no true or predicted tags.</summary>
    /// <param name="tags">One matrix per tag; class 0 is false and class 1 is true.</param>
    public static IReadOnlyDictionary<string, double> Of(IReadOnlyList<ConfusionMatrix> tags)
    {
        var (found, given, there) = (
            tags.Sum(tag => tag[1, 1]),
            tags.Sum(tag => tag[0, 1] + tag[1, 1]),
            tags.Sum(tag => tag.Actual(1))
        );
        return given + there == 0
            ? new Dictionary<string, double>()
            : new Dictionary<string, double>
            {
                [MetricNames.MicroF1] = 2.0 * found / (given + there),
                [MetricNames.MicroPrecision] = given == 0 ? 0 : (double)found / given,
                [MetricNames.MicroRecall] = there == 0 ? 0 : (double)found / there,
            };
    }
}
