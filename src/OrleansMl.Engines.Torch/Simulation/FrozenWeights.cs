using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Simulation;

/// <summary>Loads the external data of a package's graphs onto a device, each tensor once.</summary>
/// <param name="folder">The package's folder.</param>
/// <param name="device">The device.</param>
internal sealed class FrozenWeights(string folder, torch.Device device) : IDisposable
{
    private readonly Dictionary<string, torch.Tensor> _tensors = new(StringComparer.Ordinal);

    /// <summary>The size of the loaded tensors.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns a graph's initializers that are in other files, by name.</summary>
    public Dictionary<string, torch.Tensor> Load(GraphProto graph) =>
        graph
            .Initializer.Where(tensor => tensor.ExternalData.Any(entry => entry.Key == "location"))
            .ToDictionary(tensor => tensor.Name, Load, StringComparer.Ordinal);

    public void Dispose()
    {
        foreach (var tensor in _tensors.Values)
            tensor.Dispose();
    }

    private torch.Tensor Load(TensorProto proto)
    {
        var place = proto.ExternalData.ToDictionary(
            entry => entry.Key,
            entry => entry.Value,
            StringComparer.Ordinal
        );
        var key = $"{place["location"]} {place["offset"]} {proto.Type()} {proto.Dims}";
        if (_tensors.TryGetValue(key, out var known))
            return known;

        using var scope = torch.NewDisposeScope();
        var host = torch.empty([.. proto.Dims], GraphTensors.TypeOf(proto.DataType));
        using var file = File.OpenRead(Path.Combine(folder, place["location"]));
        file.Position = long.Parse(place["offset"]);
        file.ReadExactly(host.bytes);
        Bytes += host.bytes.Length;
        var moved = host.to(device).DetachFromDisposeScope();
        _tensors[key] = moved;
        return moved;
    }
}
