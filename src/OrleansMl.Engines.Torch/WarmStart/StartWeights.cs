using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.WarmStart;

/// <summary>Loads the base version's weights for fine-tuning.</summary>
internal static class StartWeights
{
    /// <summary>A logit so low that its class is never predicted.</summary>
    private const float SuppressedLogit = -100;

    /// <summary>Reads the base version for planning; returns null when training from scratch.</summary>
    /// <exception cref="InvalidInputException">The file has no plan that this release can read.</exception>
    public static ModelStart? Read(StartInput? start)
    {
        if (start is null)
            return null;
        var version = start is ImportedGraphInput graph ? ReadGraph(graph) : ReadPlan(start);
        return version with
        {
            TrainedUntil = start.TrainedUntil,
            Seen = start.Seen,
            IsCrossValidated = start.IsCrossValidated,
        };
    }

    private static ModelStart ReadGraph(ImportedGraphInput start)
    {
        var version = GraphStart.Read(
            start.Version,
            () => File.OpenRead(start.OnnxPath),
            start.Signature,
            start.Dataset
        );
        var source = version.Graph!.Source;
        Dictionary<string, IReadOnlyList<long>> shapes = [];
        return version with
        {
            Graph = version.Graph with
            {
                Measure = (inputs, tensor) =>
                {
                    var shape = shapes.GetValueOrDefault(tensor)
                        ?? GraphFeed.MeasureRow(source, inputs, tensor);
                    shapes[tensor] = shape;
                    return shape;
                },
            },
        };
    }

    private static ModelStart ReadPlan(StartInput start)
    {
        using var onnx = File.OpenRead(start.OnnxPath);
        return ModelStart.Of(
            start.Version,
            PlanFile.FindAll(onnx) is [_, ..] plans
                ? plans
                : throw new InvalidInputException(
                    $"The network of {start.Version} was saved by a newer release of OrleansMl. Upgrade to that release to warm-start from this version."
                ),
            start.Dataset
        );
    }

    /// <summary>Copies the base version's weights into a newly initialized network.</summary>
    /// <returns>All of the network's arrays.</returns>
    public static IReadOnlyList<float[]> Set(
        TrainableModel model,
        Continuation continuation,
        StartInput start
    )
    {
        var parameters = model.Parameters;
        var arrays = parameters.ToArrays();
        if (start is not WarmStartInput configured)
        {
            // A graph's own weights were loaded with it.
            var replaced = GraphStartWeights.Read(model.Plan, continuation.Start.Graph!.Source);
            foreach (
                var (parameter, array) in parameters
                    .All.Zip(arrays)
                    .Where(pair => replaced.ContainsKey(pair.First.Spec.Name))
            )
            {
                continuation.Weights.Apply([parameter.Spec], [array], name => replaced[name]);
                parameter.Set(array);
            }
            return arrays;
        }

        var file = SafetensorsFile.Read(configured.WeightsPath);
        continuation.Weights.Apply(
            [.. parameters.All.Select(parameter => parameter.Spec)],
            arrays,
            name =>
            {
                var tensor = file.Get(continuation.Start.StoredName(name));
                return (tensor.Shape, tensor.AsSingles().ToArray());
            }
        );
        parameters.Set(arrays);
        return arrays;
    }

    /// <summary>Returns weights that reproduce the base version's predictions by suppressing classes that it did not know.</summary>
    public static IReadOnlyList<float[]> SuppressNewClasses(
        ModelPlan plan,
        Continuation continuation,
        IReadOnlyList<float[]> start
    )
    {
        var arrays = start.ToList();
        var specs = ParameterNames.Of(plan);
        foreach (
            var head in plan.Heads.Where(head =>
                head is { Type: FeatureType.Category, Layers.Count: > 0 }
            )
        )
        {
            var last = ParameterNames.Layer(ParameterNames.Head(head.Name), head.Layers.Count - 1);
            var bias = ParameterNames.Parameter(last, ParameterNames.Bias);
            if (!continuation.Weights.Parameters.TryGetValue(bias, out var taken))
                continue;
            var weights = Copy(ParameterNames.Parameter(last, ParameterNames.Weight));
            var shifts = Copy(bias);
            for (var label = 0; label < head.Classes.Count; label++)
            {
                if (taken.Rows?[label] != -1)
                    continue;
                var width = weights.Length / head.Classes.Count;
                weights.AsSpan(label * width, width).Clear();
                shifts[label] = SuppressedLogit;
            }
        }
        return arrays;

        float[] Copy(string name)
        {
            var place = specs.ToList().FindIndex(spec => spec.Name == name);
            arrays[place] = [.. arrays[place]];
            return arrays[place];
        }
    }
}
