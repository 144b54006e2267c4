using System.Globalization;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Stores optimizer state in a version's weights file.</summary>
internal static class SavedOptimizerState
{
    private const string StepsKey = "optimizer_steps";

    /// <summary>Returns the state arrays, and the step count as metadata.</summary>
    public static (IEnumerable<SafetensorsTensor> Arrays, KeyValuePair<string, string> Steps) Write(
        Optimizer optimizer,
        NetworkParameters parameters,
        long steps
    ) =>
        (
            optimizer.Slots.SelectMany(slot =>
                parameters.Trained.Zip(optimizer.Read(slot), (parameter, values) =>
                    SafetensorsTensor.Of(
                        NameOf(slot, parameter.Spec.Name),
                        parameter.Spec.Shape,
                        values
                    )
                )
            ),
            new(StepsKey, steps.ToString(CultureInfo.InvariantCulture))
        );

    /// <summary>Restores a version's optimizer state. New entries start at 0.</summary>
    /// <returns>The saved step count; 0 if the version has no state for this optimizer.</returns>
    public static long Read(
        Optimizer optimizer,
        NetworkParameters parameters,
        Continuation continuation,
        StartInput start
    )
    {
        var path = start is ImportedGraphInput graph
            ? graph.OptimizerStatePath
            : ((WarmStartInput)start).WeightsPath;
        if (path is null)
            return 0;

        var file = SafetensorsFile.Read(path);
        // Not the first parameter: that may belong to a new input.
        var first = parameters
            .Trained.Select(parameter => parameter.Spec.Name)
            .FirstOrDefault(continuation.Weights.Parameters.ContainsKey);
        if (
            first is null
            || !file.Metadata.TryGetValue(StepsKey, out var steps)
            || optimizer.Slots.Any(slot =>
                file.Find(NameOf(slot, continuation.Start.StoredName(first))) is null
            )
        )
            return 0;
        foreach (var slot in optimizer.Slots)
        {
            float[][] arrays = [.. parameters.Trained.Select(p => new float[p.Spec.Elements])];
            continuation.Weights.Apply(
                [.. parameters.Trained.Select(parameter => parameter.Spec)],
                arrays,
                name =>
                {
                    if (file.Find(NameOf(slot, continuation.Start.StoredName(name))) is { } tensor)
                        return (tensor.Shape, tensor.AsSingles().ToArray());

                    // A graph's frozen weights have no saved state.
                    var spec = parameters
                        .Trained.First(parameter => parameter.Spec.Name == name)
                        .Spec;
                    return (spec.Shape, new float[spec.Elements]);
                }
            );
            optimizer.Write(slot, arrays);
        }
        return long.Parse(steps, CultureInfo.InvariantCulture);
    }

    private static string NameOf(string slot, string parameter) =>
        $"{ParameterNames.OptimizerPrefix}{slot}.{parameter}";
}
