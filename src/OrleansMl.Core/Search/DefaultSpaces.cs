using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Search;

/// <summary>
/// What is tried on a table of which nothing but its columns is known: linear models, boosted trees and networks, first with values that are
/// good on most tables.
/// </summary>
internal static class DefaultSpaces
{
    /// <summary>From this many rows, networks train in large batches.</summary>
    private const long ManyRows = 20_000;

    /// <summary>Rows from which on trees with many leaves are likelier to be good than those with few.</summary>
    private const long ManyLeavesRows = 2_000;

    /// <summary>Rows × inputs × classes that a linear model is solved with in seconds.</summary>
    private const long SolvableWork = 250_000_000;

    /// <summary>Seconds that a tree takes, about, and for each value of the rows.</summary>
    private const double TreeSeconds = 3e-4;
    private const double TreeSecondsAValue = 8e-9;

    /// <summary>Of the budget, what the trees of one trial may take.</summary>
    private const double TrialShare = 0.15;

    /// <summary>Trees × learning rate that it takes to learn a table.</summary>
    private const double TreeSteps = 10;

    /// <summary>Steps that a network needs to learn a table.</summary>
    private const int Steps = 6_000;

    /// <summary>Returns the spaces for a dataset.</summary>
    /// <param name="ask">The search, without a training configuration.</param>
    /// <param name="dataset">The rows, with their features.</param>
    /// <param name="model">The model's name.</param>
    /// <exception cref="InvalidInputException">A target is missing or cannot be predicted.</exception>
    public static IReadOnlyList<NamedSpace> Of(
        SearchDocument ask,
        DatasetManifest dataset,
        string model
    )
    {
        var keys = new SharedKeys(ask, dataset, model);
        var outputs = keys.Outputs;
        var rows = LearntRows(dataset);
        var classes = outputs.Sum(output =>
            output.Type is FeatureType.Category
                ? dataset
                    .Statistics.SelectMany(split => split.Columns)
                    .Where(column => column.Column == output.Column)
                    .Max(column => column.Values.Count)
                : 1
        );
        var isSolvable = rows * Math.Max(8, dataset.Schema.Count) * classes <= SolvableWork;
        // One tree per iteration serves two classes.
        var treeSeconds =
            (classes > 2 ? classes : 1)
            * (TreeSeconds + (rows * dataset.Schema.Count * TreeSecondsAValue));

        var all = SpacesWith(keys.Write(omitsTime: false));
        if (!keys.CanOmitTime)
            return all;

        // Later rows lie outside the time column's training range. Whether its trend and calendar parts help or mislead
        // depends on the data, so the folds decide. Networks extrapolate erratically and never get it.
        var timeless = SpacesWith(keys.Write(omitsTime: true))
            .ConvertAll(space =>
                space with
                {
                    Name = $"{space.Name} without time",
                    OmitsTime = true,
                }
            );
        return [.. timeless[..^1], .. Enumerable.Reverse(all[..^1]), timeless[^1]];

        List<NamedSpace> SpacesWith(string head) =>
            [
                .. isSolvable ? [Linear(head)] : Array.Empty<NamedSpace>(),
                Trees(head, rows, treeSeconds, ask.Budget),
                Networks(head, rows),
            ];
    }

    /// <summary>Rows that a model may learn from: all but those of the test.</summary>
    public static long LearntRows(DatasetManifest dataset) =>
        dataset.Statistics.Where(split => split.Split != "test").Sum(split => split.Rows);

    private static NamedSpace Linear(string head) =>
        new(
            "linear",
            SearchSpace.Read(
                head
                    + """
                    trainer: { optimizer: { type: newton, penalty: { from: 0.003, to: 300, scale: log } } }
                    """
            ),
            [Values("1"), Values("0.01"), Values("30")]
        );

    private static Dictionary<string, string> Values(string penalty) =>
        new() { ["trainer.optimizer.penalty"] = penalty };

    private static NamedSpace Trees(string head, long rows, double seconds, TimeSpan budget)
    {
        // Fewer that learn more each, where there is no time for many.
        var most = (int)Math.Clamp(TrialShare * budget.TotalSeconds / seconds, 40, 2_000);
        var least = Math.Min(0.3, TreeSteps / most);
        var (few, many) = (Of(0.05, 8, 5, 0.5), Of(0.1, 31, 20, 0.8));
        return new(
            "trees",
            SearchSpace.Read(
                head
                    + $$"""
                    model_type: trees
                    trees:
                      num_iterations: {{most}}
                      early_stopping_rounds: 40
                      learning_rate: { from: {{Text(
                        Math.Max(0.02, Math.Round(least / 2, 3))
                    )}}, to: {{Text(Math.Max(0.2, Math.Round(least, 3)))}}, scale: log }
                      num_leaves: { from: 4, to: 64, scale: log }
                      min_data_in_leaf: { from: 2, to: 60, scale: log }
                      feature_fraction: { from: 0.3, to: 1 }
                      lambda_l2: { from: 0.01, to: 30, scale: log }
                      min_data_per_group: { from: 5, to: 100, scale: log }
                    """
            ),
            [
                .. rows < ManyLeavesRows
                    ? (IReadOnlyDictionary<string, string>[])[few, many]
                    : [many, few],
                Of(0.1, 4, 10, 0.5),
            ]
        );

        Dictionary<string, string> Of(double rate, int leaves, int rows, double share) =>
            new()
            {
                ["trees.learning_rate"] = Text(Math.Max(rate, Math.Round(least, 3))),
                ["trees.num_leaves"] = Text(leaves),
                ["trees.min_data_in_leaf"] = Text(rows),
                ["trees.feature_fraction"] = Text(share),
                ["trees.lambda_l2"] = "1",
                ["trees.min_data_per_group"] = "20",
            };
    }

    private static NamedSpace Networks(string head, long rows)
    {
        var batch =
            rows < 2_000 ? 32
            : rows < ManyRows ? 128
            : 512;
        var epochs = Math.Clamp(Steps * batch / Math.Max(1, rows), 4, 200);
        return new(
            "network",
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
                        learning_rate: { from: 0.0005, to: 0.01, scale: log }
                        weight_decay: { from: 0.001, to: 3, scale: log }
                    """
            ),
            [Of("[128]", 0.1, 0.003, 0.3), Of("[128, 64]", 0.2, 0.002, 1)]
        );

        static Dictionary<string, string> Of(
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
    }

    private static string Text(IFormattable value) =>
        value.ToString(null, CultureInfo.InvariantCulture);
}
