using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Console.Search;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Search;

namespace OrleansMl.Console.Tests.Search;

public sealed class SearchBoardTests
{
    private const string Hostile = "\"'><b x-hostile>";

    private const string Definition = """
        training:
          model: m
          dataset: d
          input_features: all
          output_features: [{ name: y, type: number }]
          combiner: { type: concat, hidden: { choices: [[], [8]] } }
        """;

    [Fact]
    public async Task Every_trial_of_a_custom_search_shows_its_family_its_values_and_its_status()
    {
        SearchTrial[] trials =
        [
            Trial(1, "[]", 3) with
            {
                IsDone = true,
            },
            Trial(2, "[8]", 2) with
            {
                IsDone = true,
            },
            Trial(3, "[8]", 1) with
            {
                IsPruned = true,
            },
            Trial(4, "[]", rmse: null) with
            {
                Error = Hostile,
            },
            Trial(5, "[8]", rmse: null),
        ];

        using var page = PageMarkup.Parse(await RenderAsync(trials));

        Assert.Equal(
            [
                "#2 neural network completed hidden [8]",
                "#1 linear model completed hidden []",
                "#3 neural network pruned hidden [8]",
                "#5 neural network in progress hidden [8]",
                "#4 linear model failed hidden []",
            ],
            page.QuerySelectorAll(".trials tbody tr:not(.muted)")
                .Select(row =>
                    string.Join(
                        ' ',
                        row.QuerySelectorAll("th, .trial-family, .pill, .trial-values > span")
                            .Select(cell => cell.TextContent.Trim())
                    )
                )
        );
        Assert.Contains("lowest 2, highest 3", page.QuerySelector("figure desc")!.TextContent);
        Assert.True(page.Shows(Hostile));
        Assert.Null(page.QuerySelector($"[{PageMarkup.InjectedAttribute}]"));
    }

    private static SearchTrial Trial(int number, string hidden, double? rmse) =>
        new()
        {
            Number = number,
            Space = "training",
            Values = new Dictionary<string, string> { ["combiner.hidden"] = hidden },
            Folds = rmse is null ? 0 : 1,
            Seconds = 1,
            Metrics = rmse is { } score ? new Dictionary<string, double> { ["rmse"] = score } : [],
        };

    private static async Task<string> RenderAsync(SearchTrial[] trials)
    {
        var state = new SearchState
        {
            Dataset = new("d", 1),
            Model = "m",
            Metrics = ["rmse"],
            Folds = 3,
            Parallel = 1,
            Trials = trials,
            Notes = [Hostile],
        };
        var board = Leaderboard.Of(
            new WorkSnapshot
            {
                Id = "search",
                Spec = new WorkSpec { Kind = "search", Document = Definition },
                Phase = WorkPhase.Running,
                Checkpoint = JsonSerializer.Serialize(state, ContractsJson.Options),
            }
        );

        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(
            new Dictionary<string, object?> { [nameof(SearchBoard.Board)] = board }
        );
        return await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<SearchBoard>(parameters)).ToHtmlString()
        );
    }
}
