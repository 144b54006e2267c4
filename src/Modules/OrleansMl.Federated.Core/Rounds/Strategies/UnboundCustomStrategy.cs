using System.Diagnostics;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>Weighs the updates of a job with a custom strategy. Only the silo that aggregates a round needs the host's code.</summary>
internal sealed class UnboundCustomStrategy(int maxExamples) : MeanStrategy(maxExamples)
{
    public const string Type = "custom";

    public override string Name => Type;

    public override void Apply(in StrategyWindow window) =>
        throw new UnreachableException(
            "A custom strategy must be resolved before a round is aggregated."
        );
}
