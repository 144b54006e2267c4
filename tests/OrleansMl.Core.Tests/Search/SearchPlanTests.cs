using OrleansMl.Contracts.Search;
using OrleansMl.Core.Search;

namespace OrleansMl.Core.Tests.Search;

public sealed class SearchPlanTests
{
    private static readonly NamedSpace Plain = new(
        "plain",
        SearchSpace.Read(
            """
            a: { from: 0, to: 1 }
            b: { from: 0.001, to: 10, scale: log }
            c: { choices: [near, far] }
            """
        ),
        [
            new Dictionary<string, string>
            {
                ["a"] = "0.5",
                ["b"] = "1",
                ["c"] = "far",
            },
        ]
    );

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void The_same_seed_samples_the_same_trials_regardless_of_completion_order(int other)
    {
        Assert.Equal(Play(4, order: 0), Play(4, order: other));
        Assert.NotEqual(Play(4, order: 0), Play(4, order: 0, seed: 2));
    }

    [Fact]
    public void The_search_gets_closer_to_the_optimum_than_random_sampling()
    {
        double[] found = [.. Enumerable.Range(1, 15).Select(seed => Best(SearchMethod.Tpe, seed))];
        double[] drawn =
        [
            .. Enumerable.Range(1, 15).Select(seed => Best(SearchMethod.Random, seed)),
        ];

        Assert.True(
            found.Average() < 0.6 * drawn.Average(),
            $"{found.Average()} by looking where it was good, {drawn.Average()} by chance"
        );

        static double Best(SearchMethod method, int seed) =>
            Run(new SearchPlan([Plain], ["rmse"], method, seed, 1), 1, 0, 60)
                .Min(trial => trial.Metrics["rmse"]);
    }

    [Fact]
    public void An_exhausted_space_is_reported()
    {
        var few = new NamedSpace("few", SearchSpace.Read("x: { choices: [1, 2, 3] }"), []);

        Assert.Equal(
            3,
            Run(new SearchPlan([few], ["rmse"], SearchMethod.Random, 1, 1), 1, 0, 50).Count
        );
    }

    [Fact]
    public void The_best_third_of_the_trials_scored_on_a_subset_continues()
    {
        var plan = new SearchPlan([Plain], ["accuracy"], SearchMethod.Random, 1, 2);
        List<SearchTrial> trials =
        [
            .. Enumerable
                .Range(1, 12)
                .Select(number => new SearchTrial
                {
                    Number = number,
                    Space = "plain",
                    Values = new Dictionary<string, string>(),
                    Folds = 1,
                    Metrics = new Dictionary<string, double> { ["accuracy"] = 1.0 / number },
                }),
        ];

        Assert.Equal(
            [true, true, true, false, false, false, false, false, false, false, false, false],
            trials.Select(trial => plan.SurvivesPruning(trial, trials)!.Value)
        );
        // Whether the last one is among the best isn't known before the others are there.
        trials[4] = trials[4] with { Folds = 0 };
        Assert.Null(plan.SurvivesPruning(trials[11], trials));
        Assert.NotNull(plan.SurvivesPruning(trials[3], trials));
    }

    [Fact]
    public void With_two_metrics_the_Pareto_front_is_marked()
    {
        string[] metrics = ["accuracy", "mae"];
        var trials = new[] { (0.9, 5.0), (0.8, 1.0), (0.7, 2.0) }
            .Select(
                (scores, i) =>
                    new SearchTrial
                    {
                        Number = i + 1,
                        Space = "plain",
                        Values = new Dictionary<string, string>(),
                        Folds = 1,
                        IsDone = true,
                        Metrics = new Dictionary<string, double>
                        {
                            ["accuracy"] = scores.Item1,
                            ["mae"] = scores.Item2,
                        },
                    }
            )
            .ToList();

        Assert.Equal(
            [true, true, false],
            trials.Select(trial => TrialRanking.IsParetoOptimal(trial, trials, metrics))
        );
    }

    private static IEnumerable<string> Play(int parallel, int order, long seed = 1) =>
        Run(
                new SearchPlan([Plain], ["rmse"], SearchMethod.Tpe, seed, parallel),
                parallel,
                order,
                40
            )
            .Select(trial => Write(trial));

    private static string Write(SearchTrial trial) =>
        string.Join(' ', trial.Values.OrderBy(value => value.Key));

    /// <summary>Simulates a search whose trials finish in random order.</summary>
    private static List<SearchTrial> Run(SearchPlan plan, int parallel, int order, int most)
    {
        var random = new Random(order);
        var trials = new List<SearchTrial>();
        while (true)
        {
            while (
                trials.Count < most
                && trials.Count(trial => !trial.IsEnded) < parallel
                && plan.Next(trials) is { } next
            )
                trials.Add(next);
            var open = trials.Where(trial => !trial.IsEnded).ToList();
            if (open.Count == 0)
                return trials;
            var ended = open[random.Next(open.Count)];
            trials[ended.Number - 1] = ended with
            {
                IsDone = true,
                Folds = 1,
                Metrics = new Dictionary<string, double> { ["rmse"] = Error(ended) },
            };
        }
    }

    /// <summary>The objective, with its minimum at a = 0.3, b = 0.1, c = near.</summary>
    private static double Error(SearchTrial trial)
    {
        if (!trial.Values.TryGetValue("a", out var a))
            return 1;
        var b = Math.Log10(double.Parse(trial.Values["b"])) + 1;
        return Math.Abs(double.Parse(a) - 0.3)
            + (Math.Abs(b) / 4)
            + (trial.Values["c"] == "near" ? 0 : 0.2);
    }
}
