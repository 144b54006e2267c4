using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Search;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Search;

public sealed class AnytimeSearchTests
{
    private static readonly DatasetManifest Vowels = Manifests.Of(
        "vowels",
        Manifests.Number("pitch"),
        Manifests.Values(
            "vowel",
            ColumnKind.Text,
            [.. "abcdefghijk".Select(name => ($"{name}", 72L))]
        )
    );

    private static readonly SearchDocument Search = new()
    {
        Targets = ["vowel"],
        Budget = TimeSpan.FromSeconds(30),
    };

    private static readonly IReadOnlyList<NamedSpace> Spaces = DefaultSpaces.Of(
        Search,
        Vowels,
        "m"
    );

    [Theory]
    [InlineData(4, null)]
    [InlineData(400, 1)]
    public void A_large_table_is_scored_on_one_fold_unless_a_class_is_very_rare(
        long positives,
        int? tried
    )
    {
        var target = Manifests.Values(
            "y",
            ColumnKind.Boolean,
            ("false", 20_000 - positives),
            ("true", positives)
        );
        var table = Manifests.Of("large", 20_000, 0, Manifests.Number("x"), target);

        Assert.Equal(tried, SearchFolds.For(Search, table, target: "y").Tried);
    }

    [Theory]
    [InlineData(500, 1)]
    [InlineData(12_000, null)]
    public void A_large_table_is_scored_on_one_fold_unless_one_group_would_dominate_it(
        long largest,
        int? tried
    )
    {
        var sites = Manifests.Values(
            "site",
            ColumnKind.Text,
            [
                ("largest", largest),
                .. Enumerable.Range(0, 50).Select(i => ($"site {i}", (20_000 - largest) / 50)),
            ]
        );
        var table = Manifests.Of("sites", 20_000, 0, sites, Manifests.Number("y"));

        Assert.Equal(
            tried,
            SearchFolds.For(Search with { Group = "site" }, table, target: "y").Tried
        );
    }

    [Theory]
    [InlineData(200, 10)]
    [InlineData(15, 3)]
    public void Only_labeled_rows_decide_the_folds(long labeled, int folds)
    {
        var target = Manifests.Number("y", missing: 20_000 - labeled);
        var table = Manifests.Of("sparse", 20_000, 0, Manifests.Number("x"), target);

        var config = SearchFolds.For(Search, table, target: "y");

        Assert.Equal((folds, null), (config.Folds, config.Tried));
    }

    [Fact]
    public void A_target_of_few_integers_is_classified_with_a_note_unless_the_metric_is_for_regression()
    {
        var (column, counts) = Manifests.Values(
            "units",
            ColumnKind.Integer,
            ("0", 700),
            ("1", 200),
            ("2", 100)
        );
        var units = counts with { Minimum = 0, Maximum = 2, Mean = 0.4, StandardDeviation = 0.66 };
        var table = Manifests.Of("sales", Manifests.Number("price"), (column, units));
        var search = Search with { Targets = ["units"] };

        var classes = SearchSubject.Begin(search, table, slots: 1);
        var numbers = SearchSubject.Begin(search with { Optimize = ["mae"] }, table, slots: 1);

        Assert.False(classes.HasNumbers);
        Assert.Contains("'units' has only 3 distinct integers", Assert.Single(classes.Notes));
        Assert.True(numbers.HasNumbers);
        Assert.Empty(numbers.Notes);
    }

    [Fact]
    public void A_group_that_may_be_unlabeled_gets_no_fold()
    {
        var sites = Manifests.Values(
            "site",
            ColumnKind.Text,
            [.. "abcde".Select(name => ($"{name}", 200L))]
        );
        var table = Manifests.Of("sites", 1_000, 0, sites, Manifests.Number("y", missing: 200));

        Assert.Equal(4, SearchFolds.For(Search with { Group = "site" }, table, target: "y").Folds);
    }

    [Fact]
    public void A_space_has_a_configuration_for_each_choice()
    {
        var space = SearchSpace.Read(
            "{ model: m, dataset: vowels, input_features: all, output_features: [{ name: vowel, type: category }], combiner: { choices: [{ type: kernel }, { hidden: [8] }] } }"
        );

        Assert.Equal([false, true, false], SearchSubject.ConfigsOf(space).Select(c => c.HasKernel));
    }

    [Fact]
    public void A_quick_default_of_every_family_comes_before_any_second_trial()
    {
        var plan = new SearchPlan(Spaces, ["log_loss"], SearchMethod.Tpe, seed: 1, parallel: 2);
        List<SearchTrial> trials = [];
        while (plan.Next(trials) is { } next)
            trials.Add(next);

        Assert.Equal(
            ["extra trees", "kernel", "linear", "network", "trees"],
            trials.Take(5).Select(t => t.Space).Order()
        );
        var networks = trials.FindAll(trial => trial.Space == "network").ConvertAll(Plan);
        Assert.True(networks[0].Trainer.Epochs < networks[1].Trainer.Epochs);
        var trees = trials
            .FindAll(trial => trial.Space == "extra trees")
            .ConvertAll(t => Plan(t).Model.Trees!);
        Assert.True(trees[0].MaxBin < trees[1].MaxBin);
        Assert.All(trees, config => Assert.True(config.ExtraTrees));

        static TrainingPlan Plan(SearchTrial trial) =>
            TrainingPlanner.Plan(
                Spaces.Single(s => s.Name == trial.Space).Space.Write(trial.Values),
                Vowels
            );
    }

    [Fact]
    public void Excluded_families_are_neither_tried_nor_reported_as_missing()
    {
        var search = Search with { ExcludeModels = ["kernel", "extra_trees", "network"] };

        var spaces = DefaultSpaces.Of(search, Vowels, "m");
        var state = State(Trial(1, "trees", 1), Trial(2, "linear", 1));

        Assert.Equal(["trees", "linear"], spaces.Select(space => space.Name));
        Assert.Empty(SearchCoverage.Report(state, search, spaces).Notes);
        var error = Assert.Throws<Contracts.InvalidInputException>(() =>
            DefaultSpaces.Of(Search with { ExcludeModels = ["svm"] }, Vowels, "m")
        );
        Assert.Contains("got 'svm'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Families_without_a_score_are_named_with_a_budget_that_would_cover_them()
    {
        var state = SearchCoverage.Report(
            State(Trial(1, "linear", 1, 1, 1, 1, 1), Trial(2, "trees", 0.5), Trial(3, "network")),
            Search,
            Spaces
        );

        Assert.Equal(["extra trees", "kernel", "network"], state.UntriedFamilies.Order());
        Assert.Equal(180, state.SuggestedBudgetSeconds);
        Assert.Contains("Try a budget of 3m or more", Assert.Single(state.Warnings!).Message);

        var all = State([.. Spaces.Select((space, i) => Trial(i + 1, space.Name, 1))]);
        Assert.Null(SearchCoverage.Report(all, Search, Spaces).Warnings);
    }

    [Theory]
    [InlineData("trees", new[] { 1.5 }, 2)]
    [InlineData("trees", new[] { 1.8 }, 1)]
    [InlineData("trees", new[] { 1.9, 0.9 }, 1)]
    [InlineData("trees", new[] { 2.1, 1.1 }, 1)]
    [InlineData("linear", new[] { 1.5 }, 1)]
    [InlineData("linear", new[] { 1.5, 0.5 }, 2)]
    public void A_trial_that_ran_out_of_time_wins_if_it_clearly_leads_on_the_same_folds(
        string space,
        double[] scores,
        int winner
    )
    {
        var state = State(Trial(1, "linear", 2, 1, 1, 1, 1), Trial(2, space, scores));

        Assert.Equal(winner, Finalists.Of(state, hasConstraints: false)[0].Number);
        Assert.Equal(1, Finalists.Of(state, hasConstraints: true)[0].Number);
    }

    [Fact]
    public void A_winner_that_was_scored_on_fewer_folds_is_reported()
    {
        var state = State(Trial(1, "linear", 2, 1, 1, 1, 1), Trial(2, "trees", 1.5));

        var note = Assert.Single(Finalists.NoteUnfinished(state, state.Trials).Notes);

        Assert.StartsWith(
            "Trial 2 (trees) was chosen although it was scored on only 1 of 5 folds",
            note,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_note_says_how_to_get_a_best_trial_that_was_not_selected()
    {
        var state = Finalists.NoteUnselectedBestTrial(
            State(),
            Trial(1, "trees"),
            Trial(2, "trees")
        );

        Assert.Contains("set 'ensemble: 1'", Assert.Single(state.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void The_pruning_baseline_is_the_best_trial_of_the_same_space_that_has_certainly_ended()
    {
        var plan = new SearchPlan(Spaces, ["log_loss"], SearchMethod.Tpe, seed: 1, parallel: 2);
        List<SearchTrial> trials =
        [
            Trial(1, "trees", 3, 3, 3, 3, 3),
            Trial(2, "network", 1, 1, 1, 1, 1),
            Trial(3, "trees", 2, 2, 2, 2, 2),
        ];

        Assert.Null(plan.FindPruningBaseline(Trial(8, "trees"), trials));
        Assert.Equal(3, plan.FindPruningBaseline(Trial(10, "trees"), trials)!.Scores[0]);
        Assert.Equal(2, plan.FindPruningBaseline(Trial(11, "trees"), trials)!.Scores[0]);
    }

    [Theory]
    [InlineData("f1", "f1", true)]
    [InlineData("late_precision", "{ recall: 0.7 }", true)]
    [InlineData("log_loss", "f1", false)]
    [InlineData("late_pr_auc", "f1", false)]
    [InlineData("f1", "0.2", false)]
    public void Only_metrics_of_the_predicted_class_depend_on_a_tuned_threshold(
        string metric,
        string threshold,
        bool depends
    )
    {
        var space = SearchSpace.Read(
            $$"""{ model: m, dataset: d, input_features: all, output_features: [{ name: late, type: binary, threshold: {{threshold}} }] }"""
        );

        Assert.Equal(depends, SearchThreshold.TuningChanges(metric, space));
    }

    private static SearchState State(params SearchTrial[] trials) =>
        new()
        {
            Dataset = Vowels.Id,
            Model = "m",
            Metrics = ["log_loss"],
            Folds = 5,
            Parallel = 2,
            Trials = trials,
        };

    private static SearchTrial Trial(int number, string space, params double[] scores) =>
        new()
        {
            Number = number,
            Space = space,
            Values = new Dictionary<string, string>(),
            Folds = scores.Length,
            IsDone = scores.Length == 5,
            FoldScores = scores,
            Metrics = new Dictionary<string, double>
            {
                ["log_loss"] = scores.DefaultIfEmpty().Average(),
            },
        };
}
