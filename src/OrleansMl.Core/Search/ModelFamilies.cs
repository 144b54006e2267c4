using System.Globalization;
using OrleansMl.Core.Training.Families;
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

    /// <summary>The fraction of the budget that the folds of one tree trial may take. Most stop early.</summary>
    private const double TreeTrialFraction = 0.15;

    /// <summary>The product of trees and learning rate that fits a typical table.</summary>
    private const double TreeSteps = 10;

    /// <summary>Trials on few rows get this fraction of their usual time, because many short trials find more there.</summary>
    private const double FewRowsFraction = 0.6;

    /// <summary>If solving a linear model exactly would take more of the budget than this, it is trained by gradient descent.</summary>
    private const double LinearFraction = 0.04;

    /// <summary>The final training may take this many times as long as a trial on all rows would. Trials on a smaller sample are shortened.</summary>
    private const double AffordableRowsFactor = 2;

    /// <summary>The families as <c>exclude_models</c> spells them.</summary>
    public static IReadOnlyList<string> Keys { get; } =
    [.. new[] { Trees, ExtraTrees, Linear, Kernel, Network }.Select(KeyOf)];

    /// <summary>Returns a family's name in <see cref="Keys"/>.</summary>
    public static string KeyOf(string family) => family.Replace(' ', '_');

    /// <summary>Returns the name of a default space in the words of <see cref="FamilyNames"/>.</summary>
    public static string Describe(string space)
    {
        if (space.StartsWith(Trees, StringComparison.Ordinal))
            return FamilyNames.BoostedTrees + space[Trees.Length..];
        if (space.StartsWith(Kernel, StringComparison.Ordinal))
            return FamilyNames.Kernel + space[Kernel.Length..];
        if (space.StartsWith(Network, StringComparison.Ordinal))
            return FamilyNames.Network + space[Network.Length..];
        return space.StartsWith(Linear, StringComparison.Ordinal)
            ? FamilyNames.Linear + space[Linear.Length..]
            : space;
    }

    /// <summary>Returns the spaces, ordered by the estimated cost of their quick defaults.</summary>
    /// <param name="budget">The search's budget.</param>
    /// <param name="folds">The folds that a trial trains.</param>
    /// <param name="encodesText">Whether the linear models' penalties are to suit text embeddings.</param>
    public List<NamedSpace> CheapestFirst(TimeSpan budget, int folds, bool encodesText = false)
    {
        var secondsPerFold =
            TableCost.NominalSeconds(budget)
            / folds
            * (cost.Rows < TableCost.FewRows ? FewRowsFraction : 1)
            * Math.Min(1, AffordableRowsFactor / cost.RowsFactor);
        // However long the final training takes, it should not get fewer trees than a run with the defaults.
        var iterations = Math.Max(
            IterationsIn(secondsPerFold),
            cost.RowsFactor > 1 ? QuickIterations : 0
        );
        var quickIterations = Math.Min(QuickIterations, iterations);
        var treeSeconds = quickIterations * cost.IterationSeconds;
        List<(NamedSpace Space, double Seconds)> families =
        [
            (BoostedTrees(iterations, quickIterations), treeSeconds),
            (RandomizedTrees(iterations, quickIterations), treeSeconds),
        ];

        // Trees are the safest single trial, so a cheaper linear model still comes after them.
        var networks = new NetworkSpaces(head, cost);
        var withTorch = networks.Create(secondsPerFold);
        // On text, a linear model is hard to beat but depends on its penalty, so other families wait for that to be tuned.
        if (cost.SolvesVocabularies)
            families.Add(
                (
                    WideLinearModels(cost.IsRegression ? 16 : 1) with
                    {
                        IsLeading = true,
                    },
                    treeSeconds
                )
            );
        else if (cost.IsSolvable && cost.LinearSeconds <= LinearFraction * secondsPerFold)
            families.Add(
                (
                    encodesText && cost.HasEmbeddings
                        ? WideLinearModels(cost.IsRegression ? 400 : 25)
                        : LinearModels(),
                    Math.Max(treeSeconds, cost.LinearSeconds)
                )
            );
        else
            withTorch = withTorch.Append(networks.CreateLinear());
        if (cost.Features <= KernelSpaces.MaxFeatures)
            withTorch = withTorch.Append(new KernelSpaces(head, cost).Create(secondsPerFold));
        families.AddRange(
            withTorch.Select(family =>
                (family.Space, family.Seconds + (TableCost.TorchLoadSeconds / folds))
            )
        );

        // A family's second space, such as wide networks, waits until every family has had a turn.
        var ordered = families.OrderBy(family => family.Seconds).Select(family => family.Space);
        return
        [
            .. ordered
                .OrderBy(space => space.Name != space.Family)
                // Encoders are pretrained to make classes linearly separable, and trees do poorly on their outputs.
                .ThenBy(space => cost.HasEmbeddings && space.Family is not Linear)
                .ThenBy(space => cost.HasEmbeddings && space.Family is Trees or ExtraTrees)
                // A linear model is also the best first trial on TF-IDF features.
                .ThenBy(space => cost.HasText && space.Family is not Linear)
                .Select(space => space with { StartupTrials = 2 }),
        ];
    }

    private NamedSpace LinearModels()
    {
        var space = SearchSpace.Read(
            head
                + "trainer: { optimizer: { type: newton, penalty: { from: 0.003, to: 300, scale: log } } }"
        );
        return new(Linear, space, [Penalty("1"), Penalty("0.01"), Penalty("30")]);
    }

    /// <summary>Returns linear models on text, whose typical penalty grows with the squared length of a row's features.</summary>
    private NamedSpace WideLinearModels(double typical)
    {
        var space = SearchSpace.Read(
            head
                + $"trainer: {{ optimizer: {{ type: newton, penalty: {{ from: {Text(typical / 50)}, to: {Text(typical * 50)}, scale: log }} }} }}"
        );
        return new(
            Linear,
            space,
            [Penalty(Text(typical)), Penalty(Text(typical * 5)), Penalty(Text(typical / 5))]
        );
    }

    private static Dictionary<string, string> Penalty(string penalty) =>
        new() { ["trainer.optimizer.penalty"] = penalty };

    private NamedSpace BoostedTrees(int iterations, int quickIterations) =>
        new(
            Trees,
            TreeSpace(iterations, MinRate(iterations)),
            [
                Quick(
                    Tree(quickIterations, 0.15, cost.Rows < TableCost.FewRows ? 8 : 31, 10, 0.7),
                    quickIterations
                ),
                .. TreePortfolio(iterations),
            ]
        );

    private NamedSpace RandomizedTrees(int iterations, int quickIterations)
    {
        // Random splits gain less per tree, so the learning rates are those for half as many trees.
        var effective = iterations / 2;
        var isSmall = cost.Rows < TableCost.FewRows;
        var quick = Tree(quickIterations, 0.2, isSmall ? 16 : 31, 3, 0.9, l2: 0.1);
        return new(
            ExtraTrees,
            TreeSpace(iterations, MinRate(effective))
                .With(new Dictionary<string, string> { ["trees.extra_trees"] = "true" }),
            [
                Quick(
                    quick,
                    quickIterations < QuickIterations ? quickIterations / 2 : quickIterations
                ),
                Tree(effective, 0.08, isSmall ? 31 : 64, 3, 0.8, l2: 0.1),
                Tree(effective, 0.08, isSmall ? 6 : 16, 5, 0.6),
            ]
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
        return cost.Rows < TableCost.FewRows ? [small, large, tiny] : [large, small, tiny];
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

    private static string Text(IFormattable value) =>
        value.ToString(null, CultureInfo.InvariantCulture);
}
