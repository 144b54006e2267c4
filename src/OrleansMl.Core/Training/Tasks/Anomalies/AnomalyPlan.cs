using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Training.Tasks.Anomalies;

/// <summary>An isolation forest. Its outputs are a flag, a score from 0 to 1, and the columns that raise the score most.</summary>
/// <param name="Rate">The fraction of training rows that the threshold flags.</param>
public sealed record AnomalyPlan(double Rate) : TaskPlan
{
    /// <summary>Scores hardly change beyond a few hundred trees, while each row's explanation grows with them.</summary>
    internal const int MaxTrees = 1_000;

    private const int MaxReasons = 3;

    internal override TableTask Descriptor => (TableTask)TaskRegistry.Get(FeatureType.Anomaly);

    /// <summary>Returns the name of the score's output.</summary>
    public static string ScoreOutput(string output) => $"{output}_score";

    /// <summary>Returns the names of the outputs that each name a column, the most influential first.</summary>
    public static IReadOnlyList<string> ReasonOutputs(string output, int inputs) =>
        [
            .. Enumerable
                .Range(1, Math.Min(MaxReasons, inputs))
                .Select(rank => $"{output}_reason_{rank}"),
        ];

    /// <summary>Scores the rows of a split.</summary>
    /// <param name="labeled">The scores, flags and labels of the rows that have one.</param>
    /// <param name="rows">The number of all rows.</param>
    /// <param name="flagged">The fraction of them above the threshold.</param>
    public static Evaluation Evaluate(
        string split,
        string output,
        IEnumerable<(float Score, bool IsFlagged, float Label)> labeled,
        long rows,
        double flagged
    )
    {
        var evaluator = new AnomalyEvaluator();
        var metrics = new UnitScores(
            evaluator,
            labeled
                .Select(row =>
                    evaluator.Score(
                        new() { Number = row.Score, Flag = row.IsFlagged },
                        new(null, row.Label)
                    )
                )
                .OfType<ScoredRow>()
        );

        var evaluation = metrics.ToEvaluation(split, output);
        return evaluation with
        {
            Examples = evaluation.Metrics.ContainsKey(evaluator.Primary.Name)
                ? evaluation.Examples
                : rows,
            Metrics = new Dictionary<string, double>(evaluation.Metrics)
            {
                [AnomalyTask.Rate.Name] = flagged,
            },
        };
    }

    /// <inheritdoc/>
    public override bool HasTarget() => false;

    internal override ModelSignature Describe(
        HeadPlan head,
        IReadOnlyList<TensorSignature> inputs
    ) =>
        new()
        {
            Inputs = inputs,
            Outputs =
            [
                Output(head, "BOOL"),
                Output(ScoreOutput(head.Name), "FP32"),
                .. ReasonOutputs(head.Name, inputs.Count)
                    .Select(name => Output(name, "BYTES") with { Auxiliary = true }),
            ],
            Objective = Descriptor.Key,
        };
}
