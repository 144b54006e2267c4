using OrleansMl.Core.Reports.Gradients;
using OrleansMl.Core.Training.Adversarial;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Asks a worker to attack a network with FGSM and PGD.</summary>
/// <param name="Rows">The rows, with the model's features.</param>
/// <param name="Output">The name of the attacked output.</param>
/// <param name="Ranges">The ranges of the columns that may change, by name.</param>
/// <param name="Strengths">The values of ε.</param>
/// <param name="Steps">The steps of PGD.</param>
public sealed record GradientAttackRequest(
    ReportRows Rows,
    string Output,
    IReadOnlyDictionary<string, PerturbationRange> Ranges,
    IReadOnlyList<double> Strengths,
    int Steps
)
{
    /// <summary>The name under which workers list the analysis.</summary>
    public const string Analysis = "attack";

    /// <summary>The ONNX graph to differentiate; null for a configured network.</summary>
    public AnalyzedGraph? Graph { get; init; }
}
