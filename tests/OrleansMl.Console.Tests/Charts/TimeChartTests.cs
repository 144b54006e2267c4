using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Console.Charts;
using OrleansMl.Contracts.History;

namespace OrleansMl.Console.Tests.Charts;

public sealed class TimeChartTests
{
    private const string Hostile = "<img src=x onerror=\"alert(1)\">";
    private static readonly DateTimeOffset Start = new(2026, 3, 2, 12, 13, 0, TimeSpan.Zero);

    [Fact]
    public async Task A_gap_interrupts_the_line_and_events_are_marked_at_their_time_as_text()
    {
        var chart = await RenderAsync(0, 0.5, null, 1);

        Assert.Equal(
            "M0 1000L1 1000L3 500H4M6 0L7 0H8",
            chart.QuerySelector("path.line")!.GetAttribute("d")
        );
        Assert.Equal(
            "50%",
            chart
                .QuerySelectorAll("text")
                .Single(text => text.TextContent == "12:15")
                .GetAttribute("x")
        );
        Assert.Equal("25%", chart.QuerySelector("g.mark line")!.GetAttribute("x1"));
        Assert.Equal($"Mar 2, 12:14 UTC {Hostile}", chart.QuerySelector("li")!.TextContent);
        Assert.Contains(
            Hostile,
            chart.QuerySelector(".legend")!.TextContent,
            StringComparison.Ordinal
        );
        Assert.Null(chart.QuerySelector("img, image"));
    }

    [Fact]
    public async Task A_single_value_is_shown_as_a_number_without_a_chart()
    {
        var chart = await RenderAsync(null, null, 0.125, null);

        Assert.Null(chart.QuerySelector("svg"));
        Assert.Equal("12.5%", chart.QuerySelector(".legend strong")!.TextContent);
    }

    private static async Task<IDocument> RenderAsync(params double?[] values)
    {
        var history = new MetricHistory
        {
            Scope = HistoryScope.Inputs,
            Name = "churn",
            Range = HistoryRange.Hour,
            From = Start,
            StepSeconds = 60,
            Steps = values.Length,
            Series =
            [
                new()
                {
                    Metric = HistoryMetrics.Missing,
                    Label = Hostile,
                    Unit = HistoryUnit.Fraction,
                    Values = values,
                },
            ],
            Marks = [new(Start.AddMinutes(1), HistoryMarkKind.Alert, Hostile)],
        };
        var parameters = new Dictionary<string, object?>
        {
            [nameof(TimeChart.Id)] = "missing",
            [nameof(TimeChart.Title)] = "Missing values",
            [nameof(TimeChart.Metrics)] = new[] { HistoryMetrics.Missing },
            [nameof(TimeChart.History)] = history,
        };

        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (
                await renderer.RenderComponentAsync<TimeChart>(
                    ParameterView.FromDictionary(parameters)
                )
            ).ToHtmlString()
        );
        return await new HtmlParser().ParseDocumentAsync(
            html,
            TestContext.Current.CancellationToken
        );
    }
}
