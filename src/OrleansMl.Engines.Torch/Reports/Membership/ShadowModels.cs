using OrleansMl.Core.Reports.Membership;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Reports.Membership;

/// <summary>Computes a <see cref="ShadowRequest"/>.</summary>
internal static class ShadowModels
{
    public static ShadowResult Run(AnalysisContext context, ShadowRequest request)
    {
        var training = context.PlanTraining(request.Rows);
        var members = training.GetModels();
        List<SplitTable> tables =
        [
            .. members.Select(member => context.Encode(request.Rows, member.Plan.Model)),
        ];
        var output = training.Model.Heads.ToList().FindIndex(head => head.Name == request.Output);
        var head = training.Model.Heads[output];

        List<double[]> predictions = [];
        foreach (var (model, trained) in request.Trained.Index())
        {
            var mean = HeadPrediction.Mean(
                head,
                [
                    .. members.Zip(tables, (member, table) =>
                        (member.Weight, Train(context, member.Plan, table, trained, model)[output])
                    ),
                ]
            );
            var targets = tables[0].Targets[output];
            predictions.Add([.. trained.Select((_, row) => Compare(head, mean, targets, row))]);
        }
        return new ShadowResult(predictions);
    }

    /// <summary>Trains one model and returns its predictions for the candidates.</summary>
    private static IReadOnlyList<HeadPrediction> Train(
        AnalysisContext context,
        TrainingPlan plan,
        SplitTable table,
        bool[] trained,
        int index
    )
    {
        context.Heartbeat();
        int[] shared = [.. Enumerable.Range(trained.Length, table.Rows - trained.Length)];
        var heldOut = plan.StopsEarly()
            ? Math.Min(shared.Length, (shared.Length + (trained.Length / 2)) / 10)
            : 0;
        var candidates = Enumerable.Range(0, trained.Length).Where(row => trained[row]);

        using var model = context.Train(
            plan with
            {
                Trainer = plan.Trainer with { Seed = plan.Trainer.Seed + index + 1 },
            },
            table.Take([.. candidates, .. shared[heldOut..]]),
            table.Take(shared[..heldOut])
        );
        return model.Predict(table, 0, trained.Length);
    }

    private static double Compare(
        HeadPlan head,
        HeadPrediction prediction,
        TargetColumn targets,
        int row
    ) =>
        targets switch
        {
            TargetColumn.Category category => prediction.Values[
                (row * head.Classes.Count) + category.Classes[row][0]
            ],
            TargetColumn.Binary binary => binary.Flags[row][0] >= 0.5
                ? prediction.Values[row]
                : 1 - prediction.Values[row],
            _ => prediction.Values[row] - ((TargetColumn.Number)targets).Values[row][0],
        };
}
