using OrleansMl.Contracts;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Engines.Torch.Attacks;

namespace OrleansMl.Engines.Torch.Reports.Robustness;

/// <summary>Runs FGSM and PGD for a model report.</summary>
internal static class AttackAnalysis
{
    public static GradientAttackResult Run(AnalysisContext context, GradientAttackRequest request)
    {
        var output = context.Plan.Heads.Select(head => head.Name).ToList().IndexOf(request.Output);
        if (output < 0)
            throw new InvalidInputException(
                $"Cannot run the adversarial attack: the network has no output '{request.Output}'."
            );

        // The request has the targets, so the rows need not have the label columns of any head.
        var table = context.Encode(request.Rows, context.Plan with { Heads = [] });
        var attack = new GradientAttack(
            context.Network,
            output,
            request.Ranges,
            context.Device,
            context.Pulse
        );
        return new GradientAttackResult(Curve(steps: 1), Curve(request.Steps));

        double[][] Curve(int steps) =>
            [
                .. request.Strengths.Select(epsilon =>
                    attack.Run(table, request.Rows.Targets, epsilon, steps)
                ),
            ];
    }
}
