using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Search;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Tests.Training.Configuration;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Search;

public sealed class FoundConfigurationTests
{
    private static readonly DatasetManifest Customers = Manifests.Of(
        "customers",
        Manifests.Number("income", missing: 5),
        Manifests.Values("plan", ColumnKind.Text, ("basic", 600), ("plus", 400)),
        Manifests.Values("left the firm", ColumnKind.Boolean, ("False", 900), ("True", 100))
    );

    [Fact]
    public void Each_default_space_trains_with_any_of_its_values()
    {
        var spaces = DefaultSpaces.Of(
            new SearchDocument { Targets = ["left the firm"] },
            Customers,
            "leavers"
        );
        Assert.Equal(
            ["trees", "extra trees", "linear", "network", "kernel", "network (wide)"],
            spaces.Select(space => space.Name)
        );
        foreach (var space in spaces)
        {
            foreach (var place in new[] { 0, 0.37, 0.999 })
                Plan(
                    space.Space.Write(
                        space.Space.Dimensions.ToDictionary(d => d.Path, d => d.ValueAt(place))
                    )
                );
            foreach (var first in space.First)
                Plan(space.Space.Write(first));
        }
    }

    [Fact]
    public void The_reference_page_matches_the_parsed_keys() =>
        RepositoryFiles.AssertKeys("search.md", typeof(SearchDocument));

    [Fact]
    public void The_example_can_be_searched()
    {
        var ask = Read(RepositoryFiles.Example("search.yaml"));

        Assert.Equal(3, ask.Training!.Dimensions.Count);
        Assert.Equal("parcels@latest", SearchSubject.DatasetOf(ask));
    }

    [Fact]
    public void The_best_configuration_trains_unchanged()
    {
        var spaces = DefaultSpaces.Of(
            new SearchDocument { Targets = ["left the firm"] },
            Customers,
            "leavers"
        );
        var chosen = spaces
            .Where(space => space.Name is "linear" or "trees" or "network")
            .OrderBy(space => space.Name != "linear")
            .Select(
                (space, i) =>
                    (
                        space,
                        new SearchTrial
                        {
                            Number = i + 1,
                            Space = space.Name,
                            Values = space.First[0],
                            BestIteration = space.Name == "trees" ? 83.4 : 0,
                        },
                        i + 1
                    )
            )
            .ToList();
        Assert.True(FoundConfiguration.CanJoin(spaces));

        var one = Plan(FoundConfiguration.Write([chosen[1]]));
        Assert.Equal(83, one.Model.Trees!.NumIterations);
        Assert.Null(one.Model.Trees.EarlyStoppingRounds);

        var all = Plan(FoundConfiguration.Write(chosen, "{ folds: 5, tried: 1 }"));
        Assert.Equal([1, 2, 3], all.Members.Select(member => member.Weight));
        Assert.Equal(83, all.Members[1].Plan.Model.Trees!.NumIterations);
        Assert.Equal(
            [128],
            all.Members[2]
                .Plan.Model.Combiner.OfType<Core.Training.Architectures.Layers.LinearLayer>()
                .Select(l => l.Outputs)
        );
        Assert.Equal((5, 1), (all.CrossValidation!.Folds, all.CrossValidation.Tried));
    }

    [Fact]
    public void A_weaker_model_joins_with_a_small_weight()
    {
        // The errors are opposite, so that a weight of 4 to 1 cancels them. An equal weight is worse than the first model alone.
        var choice = new EnsembleChoice(
            [
                [1f, -1f],
                [-4f, 4f],
            ],
            [0, 0],
            isNumber: true
        );

        Assert.Equal([4, 1], choice.Choose(2));
    }

    [Fact]
    public void A_search_for_the_lowest_absolute_error_chooses_members_by_it()
    {
        float[][] errors =
        [
            [0f, 0f, 3f],
            [1.5f, 1.5f, 1.5f],
        ];

        var squared = new EnsembleChoice(errors, [0, 0, 0], isNumber: true);
        var absolute = new EnsembleChoice(errors, [0, 0, 0], isNumber: true)
        {
            UsesAbsoluteError = true,
        };

        Assert.Equal([0, 1], squared.Choose(1));
        Assert.Equal([1, 0], absolute.Choose(2));
    }

    [Fact]
    public void Models_that_are_better_together_form_an_ensemble()
    {
        // Two models are complementary; the third is never confident.
        float[] truths = [1, 0, 1, 0, 1, 0];
        var choice = new EnsembleChoice(
            [
                [0.9f, 0.1f, 0.9f, 0.9f, 0.5f, 0.4f],
                [0.5f, 0.6f, 0.5f, 0.1f, 0.9f, 0.1f],
                [0.5f, 0.5f, 0.5f, 0.5f, 0.5f, 0.5f],
            ],
            truths,
            isNumber: false
        );

        var counts = choice.Choose(3);
        Assert.True(counts[0] > 0 && counts[1] > 0);
        Assert.Equal(0, counts[2]);
        Assert.Single(choice.Choose(1), count => count > 0);
    }

    [Theory]
    [InlineData(
        "trees: { num_leaves: { from: 8, to: 4 } }",
        "line 1, column 34: training.trees.num_leaves: expected a range"
    )]
    [InlineData("seed: { choices: [] }", "training.seed: expected a list of one or more choices")]
    [InlineData("x: { from: 0, to: 4, scale: log }", "With a log scale, 'from' must be above 0")]
    public void An_invalid_range_is_rejected_with_its_location(string training, string expected)
    {
        var error = Assert.Throws<InvalidInputException>(() => Read($"training: {{ {training} }}"));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "{ dataset: customers }",
        "expected either a training configuration under 'training', or both 'dataset' and 'targets'"
    )]
    [InlineData("{ dataset: customers, targets: [gone] }", "has no column 'gone'")]
    [InlineData(
        "{ dataset: customers, targets: [plan], optimize: [roc] }",
        "'roc' is not a metric of the model's outputs"
    )]
    public void An_unsearchable_setting_is_rejected_before_any_trial(
        string document,
        string expected
    )
    {
        var ask = Read(document);
        var error = Assert.Throws<InvalidInputException>(() =>
        {
            _ = SearchSubject.DatasetOf(ask);
            _ = SearchSubject.Begin(ask, Customers, 2);
        });
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Constraints_are_read_with_their_units()
    {
        var constraints = SearchConstraints.Of(["latency_p99 <= 1.5ms", "size<=10 MB"]);
        Assert.Equal((1.5, 1e7), (constraints.Milliseconds, constraints.Bytes));
        Assert.Null(
            constraints.FindViolation(new TrialResult { LatencyMilliseconds = 1, Bytes = 9 })
        );
        Assert.Contains(
            "above the limit of 1.5 ms",
            constraints.FindViolation(new TrialResult { LatencyMilliseconds = 2 }),
            StringComparison.Ordinal
        );
    }

    private static TrainingPlan Plan(string yaml) => TrainingPlanner.Plan(yaml, Customers);

    private static SearchDocument Read(string yaml) =>
        Core.Documents.Document.TryRead(
            yaml,
            new Core.Documents.DocumentLimits(),
            (SearchDocument read, Core.Documents.DocumentParseContext _) => read,
            out var document,
            out var errors
        )
            ? document
            : throw new InvalidInputException(string.Join("; ", errors));

    [Fact]
    public void The_best_values_from_similar_tables_are_tried_after_the_defaults()
    {
        var flowers = new TableTraits(150, 4, 0, 0, 3);
        PastSearch[] past =
        [
            Past("houses", new TableTraits(1_500, 70, 0.5, 0.1, 0), "0.1"),
            Past("clicks", new TableTraits(4_000_000, 400, 1, 0.5, 2), "0.2"),
            Past("penguins", new TableTraits(340, 7, 0.3, 0.01, 3), "0.3"),
            Past("vehicles", new TableTraits(840, 18, 0, 0, 4), "0.4"),
            Past("iris", flowers, "0.5"),
        ];

        var nearest = PastSearch.Nearest(past, "iris", flowers);
        Assert.Equal(["penguins", "vehicles"], nearest.Select(search => search.Dataset));

        var linear = DefaultSpaces
            .Of(new SearchDocument { Targets = ["left the firm"] }, Customers, "leavers")
            .Single(space => space.Name == "linear");
        Assert.Equal(
            ["1", "0.3", "0.4", "0.01", "30"],
            linear
                .After([
                    .. nearest.Select(search => search.Best["linear"]),
                    new Dictionary<string, string> { ["of an earlier release"] = "7" },
                    linear.First[1],
                ])
                .First.Select(values => values.Values.Single())
        );

        static PastSearch Past(string dataset, TableTraits table, string penalty) =>
            new(
                dataset,
                table,
                new Dictionary<string, IReadOnlyDictionary<string, string>>
                {
                    ["linear"] = new Dictionary<string, string>
                    {
                        ["trainer.optimizer.penalty"] = penalty,
                    },
                }
            );
    }
}
