using System.Globalization;
using OrleansMl.Core.Training.Forms;
using Values = System.Collections.Generic.IReadOnlyDictionary<string, string>;

namespace OrleansMl.Core.Search;

/// <summary>
/// Builds the search space of each model family for one table. A space's first values are a quick default, followed by a portfolio
/// of settings that are good on many tables.
/// </summary>
/// <param name="head">The YAML that all spaces share.</param>
/// <param name="cost">The table's shape.</param>
internal sealed class ModelFamilies(string head, TableCost cost)
{
    public const string Linear = "linear";
    public const string Trees = "trees";
    public const string ExtraTrees = "extra trees";
    public const string Network = "network";
    public const string Kernel = "kernel";

    /// <summary>The boosting iterations of a quick default.</summary>
    public const int QuickIterations = 100;

    private const int QuickSteps = 400;
    private const int MaxSteps = 6_000;

    /// <summary>The fraction of the budget that the folds of one trial may take.</summary>
    private const double TrialFraction = 0.08;

    /// <summary>The same for trees, which mostly stop early.</summary>
    private const double TreeTrialFraction = 0.15;

    /// <summary>The product of trees and learning rate that fits a typical table.</summary>
    private const double TreeSteps = 10;

    /// <summary>Below this many rows, small trees and small batches tend to be better.</summary>
    private const long FewRows = 2_000;

    /// <summary>From this many rows, networks train in large batches.</summary>
    private const long ManyRows = 20_000;

    /// <summary>Returns the name of a default space in the words of <see cref="ModelFamily"/>.</summary>
    public static string Describe(string space)
    {
        if (space.StartsWith(Trees, StringComparison.Ordinal))
            return ModelFamily.BoostedTrees + space[Trees.Length..];
        if (space.StartsWith(Kernel, StringComparison.Ordinal))
            return ModelFamily.Kernel + space[Kernel.Length..];
        if (space.StartsWith(Network, StringComparison.Ordinal))
            return ModelFamily.Network + space[Network.Length..];
        return space.StartsWith(Linear, StringComparison.Ordinal)
            ? ModelFamily.Linear + space[Linear.Length..]
            : space;
    }

    /// <summary>Returns the spaces, ordered by the estimated cost of their quick defaults.</summary>
    /// <param name="budget">The search's budget.</param>
    /// <param name="folds">The folds that a trial trains.</param>
    public List<NamedSpace> CheapestFirst(TimeSpan budget, int folds)
    {
        var secondsPerFold = TableCost.NominalSeconds(budget) / folds;
        var iterations = IterationsIn(secondsPerFold);
        var quickIterations = Math.Min(QuickIterations, iterations);
        var batch = BatchSize(small: 64);
        var steps = Math.Clamp(
            TrialFraction * secondsPerFold / cost.StepSeconds(batch),
            QuickSteps,
            MaxSteps
        );

        var treeSeconds = folds * quickIterations * cost.IterationSeconds;
        List<(NamedSpace Space, double Seconds)> families =
        [
            (BoostedTrees(iterations, quickIterations), treeSeconds),
            (RandomizedTrees(iterations, quickIterations), treeSeconds),
            (
                Networks(batch, (long)steps),
                TableCost.TorchLoadSeconds + (folds * QuickSteps * cost.StepSeconds(batch))
            ),
        ];
        if (cost.IsSolvable)
            families.Add(
                (LinearModels(), TableCost.TorchLoadSeconds + (folds * cost.LinearSeconds))
            );
        if (cost.Features <= KernelFamily.MaxFeatures)
        {
            var kernels = new KernelFamily(head, cost);
            families.Add((kernels.Create(secondsPerFold), TableCost.TorchLoadSeconds + (folds * kernels.QuickSeconds)));
        }

        return
        [
            .. families
                .OrderBy(family => family.Seconds)
                .Select(family => family.Space with { StartupTrials = 2 }),
        ];
    }

    /// <summary>Returns the spaces that release 0.2.0 tries. Its stored trials and checkpoints only fit these.</summary>
    public List<NamedSpace> OfRelease020(TimeSpan budget)
    {
        var iterations = IterationsIn(budget.TotalSeconds);
        var batch = BatchSize(small: 32);
        List<NamedSpace> spaces =
        [
            new(Trees, TreeSpace(iterations, MinRate(iterations)), TreePortfolio(iterations)),
            new(
                Network,
                NetworkSpace(batch, Epochs(MaxSteps, batch, least: 4), maxRate: 0.01),
                [Layers("[128]", 0.1, 0.003, 0.3), Layers("[128, 64]", 0.2, 0.002, 1)]
            ),
        ];
        return cost.IsSolvable ? [LinearModels(), .. spaces] : spaces;
    }

    private NamedSpace LinearModels()
    {
        var space = SearchSpace.Read(
            head
                + "trainer: { optimizer: { type: newton, penalty: { from: 0.003, to: 300, scale: log } } }"
        );
        return new(Linear, space, [Penalty("1"), Penalty("0.01"), Penalty("30")]);

        static Dictionary<string, string> Penalty(string penalty) =>
            new() { ["trainer.optimizer.penalty"] = penalty };
    }

    private NamedSpace BoostedTrees(int iterations, int quickIterations) =>
        new(
            Trees,
            TreeSpace(iterations, MinRate(iterations)),
            [
                Quick(
                    Tree(quickIterations, 0.15, cost.Rows < FewRows ? 8 : 31, 10, 0.7),
                    quickIterations
                ),
                .. TreePortfolio(iterations),
            ]
        );

    private NamedSpace RandomizedTrees(int iterations, int quickIterations)
    {
        // Random splits gain less per tree, so the learning rates are those for half as many trees.
        var effective = iterations / 2;
        var isSmall = cost.Rows < FewRows;
        var quick = Tree(quickIterations, 0.2, isSmall ? 16 : 31, 3, 0.9, l2: 0.1);
        return new(
            ExtraTrees,
            TreeSpace(iterations, MinRate(effective))
                .With(new Dictionary<string, string> { ["trees.extra_trees"] = "true" }),
            [
                Quick(quick, quickIterations),
                Tree(effective, 0.08, isSmall ? 31 : 64, 3, 0.8, l2: 0.1),
                Tree(effective, 0.08, isSmall ? 6 : 16, 5, 0.6),
            ]
        );
    }

    private NamedSpace Networks(int batch, long steps)
    {
        // Fewer steps need a higher learning rate.
        var rate = Math.Round(Math.Min(0.01, 0.003 * Math.Sqrt((double)MaxSteps / steps)), 4);
        var quick = Layers("[128]", 0, 0.01, 0.1);
        quick["trainer.epochs"] = Text(Epochs(QuickSteps, batch, least: 1));
        return new(
            Network,
            NetworkSpace(batch, Epochs(steps, batch, least: 2), maxRate: 0.02),
            [quick, Layers("[128, 64]", 0.1, rate, 0.3), Layers("[128]", 0.2, rate / 2, 1)]
        );
    }

    private int IterationsIn(double seconds) =>
        (int)Math.Clamp(TreeTrialFraction * seconds / cost.IterationSeconds, 40, 2_000);

    /// <summary>Returns the lowest learning rate that fits a table in this many iterations.</summary>
    private static double MinRate(int iterations) => Math.Min(0.3, TreeSteps / iterations);

    private SearchSpace TreeSpace(int iterations, double minRate)
    {
        var from = Text(Math.Max(0.02, Math.Round(minRate / 2, 3)));
        var to = Text(Math.Max(0.2, Math.Round(minRate, 3)));
        return SearchSpace.Read(
            head
                + $$"""
                model_type: trees
                trees:
                  num_iterations: {{iterations}}
                  early_stopping_rounds: 40
                  learning_rate: { from: {{from}}, to: {{to}}, scale: log }
                  num_leaves: { from: 4, to: 64, scale: log }
                  min_data_in_leaf: { from: 2, to: 60, scale: log }
                  feature_fraction: { from: 0.3, to: 1 }
                  lambda_l2: { from: 0.01, to: 30, scale: log }
                  min_data_per_group: { from: 5, to: 100, scale: log }
                """
        );
    }

    private List<Values> TreePortfolio(int iterations)
    {
        var small = Tree(iterations, 0.05, 8, 5, 0.5);
        var large = Tree(iterations, 0.1, 31, 20, 0.8);
        var tiny = Tree(iterations, 0.1, 4, 10, 0.5);
        return cost.Rows < FewRows ? [small, large, tiny] : [large, small, tiny];
    }

    private static Dictionary<string, string> Tree(
        int iterations,
        double rate,
        int leaves,
        int rowsPerLeaf,
        double featureFraction,
        double l2 = 1
    ) =>
        new()
        {
            ["trees.learning_rate"] = Text(Math.Max(rate, Math.Round(MinRate(iterations), 3))),
            ["trees.num_leaves"] = Text(leaves),
            ["trees.min_data_in_leaf"] = Text(rowsPerLeaf),
            ["trees.feature_fraction"] = Text(featureFraction),
            ["trees.lambda_l2"] = Text(l2),
            ["trees.min_data_per_group"] = "20",
        };

    private static Dictionary<string, string> Quick(Values tree, int iterations) =>
        new(tree) { ["trees.num_iterations"] = Text(iterations), ["trees.max_bin"] = "63" };

    private int BatchSize(int small) =>
        cost.Rows switch
        {
            < FewRows => small,
            < ManyRows => 128,
            _ => 512,
        };

    private long Epochs(long steps, int batch, int least) =>
        Math.Clamp(steps * batch / Math.Max(1, cost.Rows), least, 200);

    private SearchSpace NetworkSpace(int batch, long epochs, double maxRate) =>
        SearchSpace.Read(
            head
                + $$"""
                combiner:
                  type: concat
                  hidden: { choices: [[32], [128], [64, 64], [128, 64]] }
                  dropout: { from: 0, to: 0.4 }
                trainer:
                  epochs: {{epochs}}
                  batch_size: {{batch}}
                  schedule: { type: cosine }
                  optimizer:
                    type: adamw
                    learning_rate: { from: 0.0005, to: {{Text(maxRate)}}, scale: log }
                    weight_decay: { from: 0.001, to: 3, scale: log }
                """
        );

    private static Dictionary<string, string> Layers(
        string hidden,
        double dropout,
        double rate,
        double decay
    ) =>
        new()
        {
            ["combiner.hidden"] = hidden,
            ["combiner.dropout"] = Text(dropout),
            ["trainer.optimizer.learning_rate"] = Text(rate),
            ["trainer.optimizer.weight_decay"] = Text(decay),
        };

    private static string Text(IFormattable value) =>
        value.ToString(null, CultureInfo.InvariantCulture);
}
