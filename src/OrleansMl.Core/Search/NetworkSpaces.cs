using System.Globalization;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Search;

/// <summary>Builds the search spaces of neural networks for one table.</summary>
/// <param name="head">The YAML that all spaces share.</param>
/// <param name="cost">The table's shape.</param>
internal sealed class NetworkSpaces(string head, TableCost cost)
{
    private const int QuickSteps = 400;
    private const int LinearSteps = 1_000;
    private const int MaxSteps = 6_000;
    private const int MaxWideSteps = 20_000;

    /// <summary>The fraction of the budget that the folds of one trial may take.</summary>
    private const double TrialFraction = 0.08;

    /// <summary>The same for a wide network, which only pays if it trains long enough.</summary>
    private const double WideTrialFraction = 0.13;

    /// <summary>How much longer a step takes with batch normalization.</summary>
    private const double BatchNormFactor = 1.5;

    /// <summary>From this many rows, networks train in large batches.</summary>
    private const long ManyRows = 20_000;

    /// <summary>Returns the small and the wide networks, each with the estimated seconds of one fold of its first trial.</summary>
    public IEnumerable<(NamedSpace Space, double Seconds)> Create(double secondsPerFold)
    {
        var batch = BatchSize();
        var stepSeconds = cost.StepSeconds(batch, 128, 64);
        var steps = Math.Clamp(
            TrialFraction * secondsPerFold / stepSeconds,
            QuickSteps,
            MaxSteps / 2
        );
        yield return (Small(batch, (long)steps), QuickSteps * stepSeconds);

        stepSeconds = BatchNormFactor * cost.StepSeconds(batch, 256, 256);
        steps = Math.Min(WideTrialFraction * secondsPerFold / stepSeconds, MaxWideSteps);
        if (steps >= 2 * QuickSteps)
            yield return (Wide(batch, (long)steps), steps * stepSeconds);
    }

    /// <summary>Returns linear models that are trained by gradient descent, and the estimated seconds of one fold.</summary>
    public (NamedSpace Space, double Seconds) CreateLinear()
    {
        // Embeddings are wide and often separable, so they need the L2 penalty of the exact solution and smaller steps.
        var (optimizer, rates, decays, rate, decay) = cost.HasEmbeddings
            ? (
                "adam",
                "from: 0.0005, to: 0.02",
                $"from: {PerRow(0.1)}, to: {PerRow(100)}",
                "0.003",
                PerRow(1)
            )
            : ("adamw", "from: 0.003, to: 0.2", "from: 0.001, to: 3", "0.03", "0.1");
        var batch = BatchSize();
        var space = SearchSpace.Read(
            head
                + $$"""
                combiner: { type: linear }
                trainer:
                  epochs: {{Epochs(LinearSteps, batch, min: 2)}}
                  batch_size: {{batch}}
                  schedule: { type: cosine }
                  optimizer:
                    type: {{optimizer}}
                    learning_rate: { {{rates}}, scale: log }
                    weight_decay: { {{decays}}, scale: log }
                """
        );
        Dictionary<string, string> first = new()
        {
            ["trainer.optimizer.learning_rate"] = rate,
            ["trainer.optimizer.weight_decay"] = decay,
        };
        return (
            new(ModelFamilies.Linear, space, [first]),
            LinearSteps * cost.StepSeconds(batch, cost.Classes, 0)
        );
    }

    private NamedSpace Small(int batch, long steps)
    {
        // Fewer steps need a higher learning rate.
        var rate = Math.Round(Math.Min(0.01, 0.003 * Math.Sqrt((double)MaxSteps / steps)), 4);
        var quick = Layers("[128]", 0, 0.01, 0.1);
        quick["trainer.epochs"] = Text(Epochs(QuickSteps, batch, min: 1));
        return new(
            ModelFamilies.Network,
            SmallSpace(batch, Epochs(steps, batch, min: 2)),
            [quick, Layers("[128]", 0.2, rate / 2, 1), Layers("[128, 64]", 0.1, rate, 0.3)]
        );
    }

    private NamedSpace Wide(int batch, long steps)
    {
        var space = SearchSpace.Read(
            head
                + $$"""
                combiner:
                  type: concat
                  hidden: [256, 256]
                  normalization: batch
                  dropout: { choices: [0, 0.1, 0.3] }
                trainer:
                  epochs: {{Math.Min(60, Epochs(steps, batch, min: 1))}}
                  batch_size: {{batch}}
                  schedule: { type: cosine }
                  optimizer:
                    type: adamw
                    learning_rate: { from: 0.001, to: 0.02, scale: log }
                    weight_decay: { from: 0.01, to: 3, scale: log }
                """
        );
        return new($"{ModelFamilies.Network} (wide)", space, [Settings(0, 0.008, 0.1)])
        {
            Family = ModelFamilies.Network,
        };
    }

    /// <summary>Converts a penalty on the sum of the rows' losses to a weight decay.</summary>
    private string PerRow(double penalty) =>
        (penalty / Math.Max(100, cost.Rows)).ToString("0.##########", CultureInfo.InvariantCulture);

    private int BatchSize() =>
        cost.Rows switch
        {
            < TableCost.FewRows => 64,
            < ManyRows => 128,
            _ => 512,
        };

    private long Epochs(long steps, int batch, int min) =>
        Math.Clamp(steps * batch / Math.Max(1, cost.Rows), min, 200);

    private SearchSpace SmallSpace(int batch, long epochs) =>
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
                    learning_rate: { from: 0.0005, to: 0.02, scale: log }
                    weight_decay: { from: 0.001, to: 3, scale: log }
                """
        );

    private static Dictionary<string, string> Layers(
        string hidden,
        double dropout,
        double rate,
        double decay
    ) => Settings(dropout, rate, decay).Prepend(new("combiner.hidden", hidden)).ToDictionary();

    private static Dictionary<string, string> Settings(double dropout, double rate, double decay) =>
        new()
        {
            ["combiner.dropout"] = Text(dropout),
            ["trainer.optimizer.learning_rate"] = Text(rate),
            ["trainer.optimizer.weight_decay"] = Text(decay),
        };

    private static string Text(IFormattable value) =>
        value.ToString(null, CultureInfo.InvariantCulture);
}
