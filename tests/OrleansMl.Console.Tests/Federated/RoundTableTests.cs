using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Console.Federated;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Console.Tests.Federated;

public sealed class RoundTableTests
{
    private static readonly RoundRecord Round = new()
    {
        Round = 7,
        Phase = RoundPhase.Failed,
        Selected = 13,
        Accepted = 4,
        Refused = new Dictionary<string, int> { ["norm"] = 1, ["not_finite"] = 5 },
        Error = "it got 4 of the 8 updates that it needs.",
    };

    [Fact]
    public async Task Rejections_are_listed_by_reason_and_the_remaining_devices_are_dropouts()
    {
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(
            services,
            services.GetRequiredService<ILoggerFactory>()
        );

        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (
                await renderer.RenderComponentAsync<RoundTable>(
                    ParameterView.FromDictionary(
                        new Dictionary<string, object?>
                        {
                            [nameof(RoundTable.Rounds)] = new[] { Round },
                        }
                    )
                )
            ).ToHtmlString()
        );

        Assert.Contains("5 not finite, 1 norm", html, StringComparison.Ordinal);
        Assert.Contains(Round.Error!, html, StringComparison.Ordinal);
        Assert.Equal(3, JobStatistics.CountUnresponsive(Round));
    }

    [Theory]
    [InlineData(3, 2, "of 10")]
    [InlineData(10, 10, "of 10")]
    [InlineData(4, 2, "(2 of 10 training rounds done)")]
    [InlineData(11, 10, "(10 of 10 training rounds done)")]
    public void Failed_rounds_do_not_count_as_progress(int round, int succeeded, string text) =>
        Assert.Equal(text, JobStatistics.RoundSuffix(round, succeeded, rounds: 10));

    [Fact]
    public void Dropouts_are_listed_by_the_step_that_they_missed()
    {
        var masked = Round with
        {
            Steps = new Dictionary<string, int>
            {
                [RoundSteps.Task] = 13,
                [RoundSteps.Weights] = 11,
                [RoundSteps.Keys] = 11,
                [RoundSteps.Shares] = 10,
                [RoundSteps.Sent] = 9,
                [RoundSteps.Update] = 4,
                [RoundSteps.Unmask] = 3,
            },
        };

        Assert.Equal(
            "4: 2 before weights, 1 before shares, 1 before sending",
            JobStatistics.DroppedOut(masked)
        );
        Assert.Equal(
            [null, 2, 0, 1, 1, 5, null],
            JobStatistics.Steps(masked.Steps).Select(step => step.Lost)
        );
        Assert.Equal("3", JobStatistics.DroppedOut(Round));
    }

    [Fact]
    public void Dropouts_are_never_negative_when_the_counts_of_a_silo_are_missing() =>
        Assert.Equal(0, JobStatistics.CountUnresponsive(Round with { Selected = 2 }));
}
