using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Core.Tests.Outcomes;

public sealed class ExplainablePeriodTests
{
    [Theory]
    [InlineData(3, 7, 60)]
    [InlineData(90, 7, 90)]
    [InlineData(3, 5, 5)]
    public void A_short_waiting_time_keeps_last_months_predictions_unless_the_feedback_window_is_set(
        int waitDays,
        int windowDays,
        int keptDays
    )
    {
        var policy = new ServingPolicy
        {
            Retraining = new() { WaitSeconds = waitDays * 86_400 },
            Traffic = new() { FeedbackWindowSeconds = windowDays * 86_400 },
        };

        Assert.Equal(TimeSpan.FromDays(keptDays), ExplainablePeriod.Of(policy));
    }
}
