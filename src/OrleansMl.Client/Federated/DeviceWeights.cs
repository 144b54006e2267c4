using OrleansMl.Updates.Codecs;

namespace OrleansMl.Client.Federated;

/// <summary>
/// A model's tensors, flattened in row-major order and concatenated into one array. The tensors shared with the cluster come first,
/// followed by the tensors that stay on this device.
/// </summary>
public sealed class DeviceWeights
{
    private readonly Dictionary<string, (int Start, int Length)> _places = new(
        StringComparer.Ordinal
    );

    internal DeviceWeights(UpdateLayout layout, float[] values)
    {
        Layout = layout;
        Values = values;
        var start = 0;
        foreach (var tensor in layout.Tensors)
        {
            _places[tensor.Name] = (start, (int)tensor.Elements);
            start += (int)tensor.Elements;
        }
    }

    /// <summary>The values of all tensors.</summary>
    public float[] Values { get; }

    /// <summary>The tensor names, in order.</summary>
    public IEnumerable<string> Names => Layout.Tensors.Select(static tensor => tensor.Name);

    internal UpdateLayout Layout { get; }

    /// <summary>Gets a tensor's values for reading and writing.</summary>
    /// <exception cref="KeyNotFoundException">The model has no tensor with this name.</exception>
    public Span<float> this[string name]
    {
        get
        {
            var (start, length) = IndexOf(name);
            return Values.AsSpan(start, length);
        }
    }

    /// <summary>Gets a tensor's dimensions.</summary>
    /// <exception cref="KeyNotFoundException">The model has no tensor with this name.</exception>
    public IReadOnlyList<long> ShapeOf(string name) =>
        Layout.Tensors.FirstOrDefault(tensor => tensor.Name == name)?.Shape ?? throw Unknown(name);

    internal (int Start, int Length) IndexOf(string name) =>
        _places.TryGetValue(name, out var place) ? place : throw Unknown(name);

    private KeyNotFoundException Unknown(string name) =>
        new($"The model has no tensor '{name}'. Available tensors: {string.Join(", ", Names)}.");
}
