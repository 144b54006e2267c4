using OrleansMl.Console.Experiments;

namespace OrleansMl.Console.Tests.Experiments;

public sealed class MetricDirectionTests
{
    [Theory]
    [InlineData("val_loss", false)]
    [InlineData("eval/RMSE", false)]
    [InlineData("validationAccuracy", true)]
    [InlineData("test_error_accuracy", true)]
    [InlineData("neg_log_loss", true)]
    [InlineData("mean_test_score", true)]
    [InlineData("brier_score", false)]
    [InlineData("rank_test_score", null)]
    [InlineData("accuracy_std", null)]
    [InlineData("learning_rate", null)]
    [InlineData("glossary_size", null)]
    public void A_direction_is_inferred_only_from_a_known_name(string metric, bool? expected) =>
        Assert.Equal(expected, MetricDirection.HigherIsBetter(metric));
}
