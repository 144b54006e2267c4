using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Worker.Packaging;

/// <summary>Exports a job's model without merging its adapters. Devices add them as nodes, and each round's version merges its own.</summary>
/// <param name="plan">The job's model.</param>
/// <param name="values">All tensors of the plan.</param>
internal sealed class ServedTemplate(PackagePlan plan, IReadOnlyList<NamedParameter> values)
{
    /// <summary>Builds the model. Dropout nodes do nothing unless a training graph activates them.</summary>
    public ExportedModel Build(bool withDropout)
    {
        var trained = new TrainedModelParameters(WithoutAdapters(plan.Model), values)
        {
            Graph = plan.Start.Graph?.Source,
        };
        return trained.Graph is not null
            ? GraphExporter.Build(trained)
            : OnnxExporter.Build(
                [trained],
                input =>
                    input.FindEncoder() is { } encoder
                        ? GraphExporter.WithTunedWeights(
                            plan.Training.FileOf(encoder).Read(),
                            input,
                            trained
                        )
                        : null,
                withDropout
            );
    }

    /// <summary>Writes the file whose initializers the rounds overwrite.</summary>
    public void Write(StartInput start, Stream destination)
    {
        // A plain network keeps its own file, which may have been exported with another signature.
        if (plan is { Model.Graph: null, Training.Encoders.Count: 0 })
        {
            using var own = File.OpenRead(start.OnnxPath);
            own.CopyTo(destination);
            return;
        }

        var model = Build(withDropout: false).Model;
        if (plan.Model.Graph is { } graph)
            GraphAssembly.DetachObjective(model, plan.Start.Graph!.Source, graph);

        model.SetMetadata(PlanFile.Key, PlanFile.Write(plan.Model));
        model.Literals.ExceptWith(ServedTensors.Names(plan.Model).Values);
        model.Literals.ExceptWith(
            ServedTensors.Adapters(plan.Model).Select(adapter => adapter.Matrix.Name)
        );
        model.Write(destination);
    }

    private static ModelPlan WithoutAdapters(ModelPlan model) =>
        model with
        {
            Graph = model.Graph is { } graph ? graph with { Adapters = [] } : null,
            Inputs =
            [
                .. model.Inputs.Select(input =>
                    input.Tuning is { } tuning
                        ? input with
                        {
                            Tuning = WithoutAdapters(tuning),
                        }
                        : input
                ),
            ],
        };
}
