using OrleansMl.Contracts;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Engines.Torch.Attacks;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Reports.Robustness;

/// <summary>Runs FGSM and PGD for a model report.</summary>
internal static class GradientAttackAnalysis
{
    public static GradientAttackResult Run(
        AnalysisContext context,
        GradientAttackRequest request
    ) =>
        context.Differentiate(
            request.Graph,
            (model, maxRows) => Attack(context, request, model, maxRows),
            obstacle => new GradientAttackResult([], []) { Obstacle = obstacle }
        );

    private static GradientAttackResult Attack(
        AnalysisContext context,
        GradientAttackRequest request,
        TrainableModel model,
        int maxRows
    )
    {
        var output = model.Plan.Heads.Select(head => head.Name).ToList().IndexOf(request.Output);
        if (output < 0)
            throw new InvalidInputException(
                $"Cannot run the adversarial attack: the network has no output '{request.Output}'."
            );

        var table = context.EncodeFeatures(request.Rows, model.Plan);
        var attack = new GradientAttack(
            model,
            output,
            request.Ranges,
            context.Device,
            context.Heartbeat,
            maxRows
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
