using Microsoft.ML.OnnxRuntime;
using OrleansMl.Core.Inference;

namespace OrleansMl.Engines.Onnx.Serving.Sharing;

/// <summary>One session's use of a <see cref="WeightGroup"/>. Dispose it after the session.</summary>
internal sealed class WeightGroupLease(
    WeightGroups groups,
    WeightGroup group,
    IReadOnlyList<ShareableTensor> tensors
) : IDisposable
{
    private readonly List<OrtValue> _values = [];
    private int _disposed;

    public SharedWeights Weights { get; } =
        new(group.Id, group.Bytes, tensors.Sum(tensor => tensor.Part.Bytes));

    /// <summary>Creates a session that uses the group's tensors instead of the file's.</summary>
    public InferenceSession CreateSession(string path, SessionOptions options)
    {
        foreach (var tensor in tensors)
        {
            _values.Add(group.CreateValue(tensor));
            options.AddInitializer(tensor.Name, _values[^1]);
        }

        return new InferenceSession(path, options, group.Prepacked);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;

        _values.ForEach(value => value.Dispose());
        groups.Leave(group);
    }
}
