using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Embeddings;
using OrleansMl.Core.Training.Tasks.Entities;
using OrleansMl.Core.Training.Tasks.OwnLosses;
using OrleansMl.Core.Training.Tasks.Rerankers;
using OrleansMl.Core.Training.Tasks.Segmentation;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Plans the head of an output type that is trained through an <see cref="Objective"/>.</summary>
internal static class ObjectivePlanner
{
    /// <summary>Returns the start version with its stored loss if the run needs one, and otherwise without an earlier objective.</summary>
    public static ModelStart Prepare(ModelStart start, bool hasObjective) =>
        start switch
        {
            { Graph: { } graph } when hasObjective => start with
            {
                Graph = graph.WithLoss(start.Version),
            },
            { Plan.Graph.Objective: not null } => start with
            {
                Plan = new ModelPlan([], [], 0, []),
            },
            _ => start,
        };

    /// <summary>Returns the head, and marks the inputs that only its loss reads; null when errors were reported.</summary>
    public static PlannedHead? Plan(TrainingConfig config, ObjectiveRequest request)
    {
        var task = (GraphTask)TaskRegistry.Get(request.Output.Type);
        if (task.Plan(config, request) is not { } planned)
            return null;

        var objective = planned.Objective;
        var signature = request.Graph.Signature;
        var served = signature with
        {
            Inputs = [],
            Outputs =
            [
                .. planned.Outputs.Select(output =>
                    output.Datatype == "FP16" ? output with { Datatype = "FP32" } : output
                ),
            ],
            Objective = task.Key,
        };
        var head = new HeadPlan
        {
            Name = request.Output.Name,
            Column = request.Output.Column,
            Type = request.Output.Type,
            Layers = planned.NewHead is { } layer ? [layer] : [],
            Loss = LossKind.InGraph,
            Objective = objective,
        };

        MarkLossOnly(request, objective, served);
        CheckSettings(config, request, objective);
        return new PlannedHead(
            head,
            GraphHead.Of(new GraphReadout(objective.Tensor, GraphPooling.Flatten, objective.Width)),
            head.Layers.Count == 0 ? head : null
        )
        {
            Served = served,
            Scores = planned.Scores,
        };
    }

    /// <summary>Returns the outputs of the start version that a plan still serves.</summary>
    public static IReadOnlyList<TensorSignature> KeptOutputs(
        ModelSignature served,
        GraphStart start
    ) =>
        [
            .. served.Outputs.Where(output =>
                start.Signature.Outputs.Any(own => own.Name == output.Name)
            ),
        ];

    private static void MarkLossOnly(
        ObjectiveRequest request,
        Objective objective,
        ModelSignature served
    )
    {
        List<string> tensors =
        [
            .. KeptOutputs(served, request.Graph).Select(output => output.Name),
        ];
        if (objective is not OwnLoss)
            tensors.Add(objective.Tensor);

        var read = request.Graph.Source.InputsOf(tensors).Select(input => input.Name).ToList();
        for (var i = 0; i < request.Inputs.Count; i++)
            request.Inputs[i] = request.Inputs[i] with
            {
                IsLossOnly = !read.Exists(request.Inputs[i].Fills),
            };

        var reading = request.Columns.Reading;
        if (
            read.FindAll(name => !request.Inputs.Exists(input => input.Fills(name)))
            is [_, ..] lacking
        )
            reading.ReportKey(
                "input_features",
                $"the graph also needs {GraphText.Names(lacking)}; add an input feature of that name for each."
            );

        if (request.Inputs.FindAll(input => input.IsLossOnly && !input.IsMask()) is [_, ..] targets)
            request.Notes.Add(
                $"Only the loss reads {GraphText.Names(targets.Select(input => input.Tensor.Name))}, which the new version does not take."
            );
        if (
            request
                .Graph.Signature.Outputs.Select(output => output.Name)
                .Except([
                    objective.Tensor,
                    .. tensors,
                    .. objective.Describe(served).Outputs.Select(output => output.Name),
                ])
                .ToList()
            is [_, ..] dropped
        )
            request.Notes.Add(
                $"The fine-tuned version does not return {GraphText.Names(dropped)} of {request.Start.Version}."
            );
    }

    private static void CheckSettings(
        TrainingConfig config,
        ObjectiveRequest request,
        Objective objective
    )
    {
        var reading = request.Columns.Reading;
        if (config.Privacy is not null && objective is OwnLoss { IsBatchLevel: true })
            reading.ReportKey(
                "privacy",
                $"the loss '{objective.Tensor}' is a scalar for the whole batch, but DP-SGD clips each row's own gradient. Deploy a model that returns one loss per row, as with reduction='none'."
            );

        if (
            config.Trainer.Augmentation is not null
            && request.Inputs.Find(input =>
                input.IsLossOnly && !input.IsMask() && input.RowShape.Any(size => size != 1)
            )
                is { } target
        )
            reading.ReportKey(
                "trainer.augmentation",
                $"augmentation would not change the target '{target.Tensor.Name}' together with the image; remove this setting."
            );
    }
}
