using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Monitoring.Quality;

public sealed class UnmatchedLabelsTests
{
    [Fact]
    public void Only_labels_that_match_no_class_are_counted_as_unmatched()
    {
        var prediction = new PredictedValue
        {
            Label = "true",
            Confidence = 0.8,
            Probabilities = new Dictionary<string, double> { ["true"] = 0.8, ["false"] = 0.2 },
        };
        string[] labels = ["yes", "false", "churned", "stayed"];

        var sum = labels
            .Select(label => QualityCounters.Of(prediction, label, null)!)
            .Aggregate(QualityCounters.Add);

        Assert.Equal(2, sum.Unmatched);
    }
}
