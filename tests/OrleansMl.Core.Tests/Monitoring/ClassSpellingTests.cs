using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class ClassSpellingTests
{
    [Fact]
    public void Predictions_with_the_same_classes_share_a_vocabulary()
    {
        PredictedValue[] predictions =
        [
            .. Enumerable
                .Range(0, 1_000)
                .Select(i => i % 2 == 0 ? Predict("true", "false") : Predict("false", "true")),
        ];
        Assert.Equal("true", predictions[0].MatchClass("yes"));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var matched = predictions.Count(prediction => prediction.MatchClass("no") == "false");
        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal(predictions.Length, matched);
        Assert.InRange(bytes / predictions.Length, 0, 400);
    }

    [Fact]
    public void Each_prediction_is_matched_with_its_own_classes()
    {
        Assert.Equal("true", Predict("true", "false").MatchClass("yes"));
        Assert.Equal("1", Predict("0", "1").MatchClass("yes"));
        Assert.Equal("yes", Predict("0", "1", "2").MatchClass("yes"));
    }

    private static PredictedValue Predict(params string[] classes) =>
        new()
        {
            Label = classes[0],
            Probabilities = classes.ToDictionary(name => name, _ => 1.0 / classes.Length),
        };
}
