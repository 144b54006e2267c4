using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Console.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Services.Comparisons;

namespace OrleansMl.Console.Tests.Work;

public sealed class ComparisonWarningsTests
{
    [Theory]
    [InlineData("evaluate")]
    [InlineData("promote")]
    public async Task A_task_shows_the_warnings_of_its_comparison(string kind)
    {
        var comparison = new ModelComparison
        {
            Model = new ModelVersionId("m", 2),
            Dataset = new DatasetVersionId("d", 1),
            Slices = [],
            Warnings = ["These may be training rows."],
        };
        var promotion = new PromotedVersion
        {
            Model = comparison.Model,
            Alias = "champion",
            IsPromoted = true,
            Reason = "",
            Comparison = comparison,
        };
        var parameters = new Dictionary<string, object?>
        {
            [nameof(TaskWarnings.Traits)] =
                kind == "promote" ? PromoteWork.Traits : EvaluateWork.Traits,
            [nameof(TaskWarnings.Result)] =
                kind == "promote"
                    ? JsonSerializer.Serialize(promotion, ContractsJson.Options)
                    : JsonSerializer.Serialize(comparison, ContractsJson.Options),
        };
        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);

        var html = await renderer.Dispatcher.InvokeAsync(async () =>
            (
                await renderer.RenderComponentAsync<TaskWarnings>(
                    ParameterView.FromDictionary(parameters)
                )
            ).ToHtmlString()
        );

        Assert.Contains("These may be training rows.", html, StringComparison.Ordinal);
    }
}
