using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Gateway.Models.Adapters;

/// <summary>What one training run or federated job changed in the version that it started from.</summary>
/// <param name="Plan">The plan in the resulting version's ONNX file.</param>
/// <param name="WeightsPath">The version's weights file, which holds the adapters' factors.</param>
internal sealed record AdapterRun(GraphPlan Plan, string WeightsPath)
{
    /// <summary>Returns why PEFT's format cannot express a plan's changes, as a clause about its version; null if it can.</summary>
    public static string? FindObstacle(ModelPlan? model)
    {
        if (model?.Graph is not { } graph)
            return model?.Inputs.Any(input => input.Tuning is not null) == true
                ? "adds its own layers to the encoder, which the encoder's PyTorch model does not have"
                : "was not fine-tuned from an imported model";

        if (graph.Weights.Where(weight => !weight.IsHead).ToList() is [_, ..] trained)
            return $"was trained without 'lora', which changed {GraphText.Names(trained.Select(weight => weight.Path))}";

        if (model.Heads.FirstOrDefault(head => head.Layers.Count > 0) is { } added)
            return $"has a new final layer for '{added.Name}', which the original model does not have";

        // The exporter may have transposed or folded a tensor that it renamed.
        if (graph.Weights.FirstOrDefault(weight => weight.Name != weight.Path) is { } renamed)
            return $"has a trained final layer whose tensor '{renamed.Name}' lost its PyTorch name in the conversion to ONNX";

        var unnamed = graph
            .Adapters.GroupBy(PeftAdapter.ModuleOf, StringComparer.Ordinal)
            .Where(module => module.Key is null || module.Skip(1).Any())
            .SelectMany(module => module.Select(adapter => adapter.Matrix.Path))
            .ToList();
        return unnamed.Count > 0
            ? $"has adapters on {GraphText.Names(unnamed)}, which are not the weights of named linear layers (exclude them with lora.targets)"
            : null;
    }
}
