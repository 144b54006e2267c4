using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Search;
using OrleansMl.Services.Search;

namespace OrleansMl.Core.Tests.Search;

public sealed class MemberSelectionTests
{
    [Theory]
    [InlineData(1, 15, false, 2, "exceeds the time budget")]
    [InlineData(1, 25, false, 1, "A faster model was chosen")]
    [InlineData(1, 25, true, 2, "exceeds the time budget")]
    [InlineData(22, 25, false, 2, "exceeds the time budget")]
    public async Task The_best_trial_becomes_the_model_unless_another_avoids_a_large_overrun(
        double worseSeconds,
        double bestSeconds,
        bool isTextModel,
        int expected,
        string note
    )
    {
        var document = new SearchDocument { Budget = TimeSpan.FromSeconds(30) };
        NamedSpace[] spaces =
        [
            new(
                "linear",
                SearchSpace.Read(
                    "{ model: m, dataset: d, input_features: all, output_features: [{ name: y, type: number }], cross_validation: 5 }"
                ),
                []
            )
            {
                IsLeading = isTextModel,
            },
        ];
        var state = new SearchState
        {
            Dataset = new DatasetVersionId("d", 1),
            Model = "m",
            Metrics = ["rmse"],
            Folds = 5,
            Rows = 1_000,
            Parallel = 1,
            Trials = [Trial(1, rmse: 2, worseSeconds), Trial(2, rmse: 1, bestSeconds)],
        };
        var trials = new SearchTrials(
            null!,
            "search",
            document,
            state,
            spaces,
            sample: null,
            TimeProvider.System
        );

        var chosen = await SearchFinalizer.ChooseAsync(
            state,
            document,
            spaces,
            new MemberSelection(null!, document, spaces, trials),
            left: TimeSpan.FromSeconds(4),
            TestContext.Current.CancellationToken
        );

        Assert.Equal([expected], chosen.Chosen.Keys);
        Assert.Contains(note, Assert.Single(chosen.Notes), StringComparison.Ordinal);
    }

    private static SearchTrial Trial(int number, double rmse, double seconds) =>
        new()
        {
            Number = number,
            Space = "linear",
            Values = new Dictionary<string, string>(),
            Folds = 5,
            IsDone = true,
            Metrics = new Dictionary<string, double> { ["rmse"] = rmse },
            Seconds = seconds,
        };
}
