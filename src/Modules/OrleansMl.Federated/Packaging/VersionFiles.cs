using System.Runtime.InteropServices;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Submission;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Packaging;

/// <summary>Writes a model version's files from a round's weights, one tensor at a time and without LibTorch.</summary>
internal static class VersionFiles
{
    /// <summary>Writes the served model, with its adapters merged, and the weights file that fine-tuning reads.</summary>
    /// <param name="template">The path of <see cref="DevicePackage.Onnx"/>, or of a configured network's own file.</param>
    /// <param name="allWeights">The path of <see cref="DevicePackage.AllWeights"/>, or of that network's weights.</param>
    /// <param name="roundWeights">The path of one model's trained tensors.</param>
    /// <param name="onnx">The model file to write.</param>
    /// <param name="weights">The weights file to write.</param>
    /// <exception cref="InvalidDataException">The files do not fit each other.</exception>
    public static void Write(
        string template,
        string allWeights,
        string roundWeights,
        string onnx,
        string weights
    )
    {
        using var file = File.OpenRead(template);
        var plan = PlanFile.Find(file);
        var names = plan is null ? null : ServedTensors.Names(plan);
        var variances = ServedTensors.Variances(
            OnnxModel.Read(() => File.OpenRead(template)).Graph
        );
        WriteWeights(allWeights, roundWeights, weights, name => variances.Contains(InGraph(name)));

        File.Copy(template, onnx, overwrite: true);
        // A copy of a read-only artifact is read-only too.
        File.SetAttributes(onnx, FileAttributes.Normal);
        using var source = SafetensorsSource.Open(weights);
        Patch(
            onnx,
            source,
            source.Header.Entries.ToDictionary(entry => InGraph(entry.Name)),
            plan is null ? [] : ServedTensors.Adapters(plan)
        );

        string InGraph(string name) => names?.GetValueOrDefault(name) ?? name;
    }

    private static void WriteWeights(
        string allWeights,
        string roundWeights,
        string path,
        Func<string, bool> isVariance
    )
    {
        using var initial = SafetensorsSource.Open(allWeights);
        using var trained = SafetensorsSource.Open(roundWeights);

        // The optimizer state of the start version does not describe the new weights.
        var kept = initial
            .Header.Entries.Where(entry =>
                !entry.Name.StartsWith(ParameterNames.OptimizerPrefix, StringComparison.Ordinal)
            )
            .ToList();
        using var target =
            kept.Count == initial.Header.Entries.Count
                ? SafetensorsTarget.Create(path, initial)
                : SafetensorsTarget.Create(
                    path,
                    kept.Select(entry => (entry.Name, entry.Type, entry.Shape)),
                    new Dictionary<string, string> { ["format"] = "pt" }
                );

        foreach (var (before, after) in kept.Zip(target.Header.Entries))
        {
            var changed = trained.Find(before.Name);
            if (changed is not null && !changed.Shape.SequenceEqual(before.Shape))
                throw new InvalidDataException(
                    $"Expected the shape [{string.Join(", ", before.Shape)}] for the trained tensor '{before.Name}', got [{string.Join(", ", changed.Shape)}]."
                );

            var values = changed is null ? Read(initial, before) : Read(trained, changed);
            target.Write(
                after,
                0,
                MemoryMarshal.AsBytes<float>(
                    isVariance(before.Name) ? Array.ConvertAll(values, Math.Abs) : values
                )
            );
        }
    }

    private static void Patch(
        string onnx,
        SafetensorsSource source,
        Dictionary<string, SafetensorsEntry> tensors,
        IReadOnlyList<LoraAdapter> adapters
    )
    {
        var direct = tensors.Keys.Except(
            adapters.SelectMany(adapter => new[] { adapter.Down().Name, adapter.Up().Name })
        );
        var replaced = OnnxWeights.Find(
            onnx,
            [.. direct.Select(name => new ParameterSpec(name, tensors[name].Shape, Trained: true))]
        );
        var merged = OnnxWeights.Find(
            onnx,
            [.. adapters.Select(adapter => adapter.Matrix.ToSpec())]
        );

        using var file = File.Open(onnx, FileMode.Open);
        foreach (var place in replaced)
        {
            file.Position = place.Offset;
            file.Write(MemoryMarshal.AsBytes<float>(Read(source, tensors[place.Name])));
        }

        foreach (var (adapter, place) in adapters.Zip(merged))
        {
            var matrix = new float[place.Bytes / sizeof(float)];
            file.Position = place.Offset;
            file.ReadExactly(MemoryMarshal.AsBytes(matrix.AsSpan()));
            adapter.MergeInto(
                matrix,
                Read(source, tensors[adapter.Down().Name]),
                Read(source, tensors[adapter.Up().Name])
            );
            file.Position = place.Offset;
            file.Write(MemoryMarshal.AsBytes<float>(matrix));
        }
    }

    private static float[] Read(SafetensorsSource source, SafetensorsEntry entry)
    {
        var values = new float[(entry.End - entry.Begin) / sizeof(float)];
        source.Read(entry, 0, MemoryMarshal.AsBytes(values.AsSpan()));
        return values;
    }
}
