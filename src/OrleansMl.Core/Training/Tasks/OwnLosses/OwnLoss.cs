using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.OwnLosses;

/// <summary>A graph output that is minimized: one value per row, or a scalar for the batch.</summary>
/// <param name="Tensor">The output.</param>
public sealed record OwnLoss(string Tensor) : Objective(Tensor)
{
    internal override bool WeightsRows => false;

    /// <summary>Finds the output that a feature names, or the graph's only one. Returns null when errors were reported.</summary>
    internal static PlannedObjective? Plan(ObjectiveRequest request)
    {
        var graph = request.Graph;
        var name = request.Output.Name;
        var outputs = graph.Signature.Outputs;
        var floats = outputs
            .Where(output => graph.Source.FloatOutputs.Contains(output.Name))
            .ToList();
        if (
            (
                floats.Find(output => output.Name == name)
                ?? (outputs.Count == 1 ? floats.FirstOrDefault() : null)
            )
            is not { } loss
        )
            return request.Reject(
                "name",
                $"{request.Start.Version} has no output '{name}'; expected one of {GraphText.Names(floats.Select(output => output.Name))}. A transformers model returns its loss only if the sample that it is deployed with has 'labels'."
            );
        if (loss.Shape.Skip(1).Any(size => size != 1) || loss.Shape is [> 1, ..])
            return request.Reject(
                "name",
                $"expected a scalar or one value per row, but the output '{loss.Name}' has the shape {GraphText.Shape(loss.Shape.Skip(1))}. Deploy a model that returns its loss."
            );

        var isScalar = loss.AnyRank || loss.Shape is [] or [1, ..];
        var objective = new OwnLoss(loss.Name) { IsBatchLevel = isScalar && !request.IsRowByRow };

        // An output with parameters of its own would be stale after training.
        var trained = graph.Source.ParametersOf([loss.Name]);
        var others = outputs
            .Where(output =>
                output != loss && !graph.Source.ParametersOf([output.Name]).Except(trained).Any()
            )
            .ToList();
        if (others.Count == 0)
            others.Add(loss);

        request.Notes.Add(
            objective.IsBatchLevel
                ? $"Minimizing the graph's output '{loss.Name}', a scalar for each batch. Batches are never split, and the reported loss is the mean over batches of trainer.evaluation_batch_size rows."
                : $"Minimizing the mean of the graph's output '{loss.Name}' over the rows."
        );
        return new PlannedObjective(objective, others)
        {
            Scores = others.Find(floats.Contains)?.Name,
        };
    }

    internal override Symbol WriteStatistics(ObjectiveGraph graph)
    {
        var loss = graph.Floats(Tensor);
        var column = IsBatchLevel
            ? loss.Apply("ReduceMean", GraphWriter.Integer("keepdims", 0))
                .Apply("Expand", Symbol.Concat(0, graph.CountRows(), loss.Vector(1)))
            : loss.Reshape(-1, 1);

        return (column * graph.Constant([2], 1, 0)) + graph.Constant([2], 0, 1);
    }
}
