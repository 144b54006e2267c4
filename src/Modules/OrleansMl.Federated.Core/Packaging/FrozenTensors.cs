using Google.Protobuf;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Keeps a model's large constants in external data files, which all of a job's graphs share.</summary>
public sealed class FrozenTensors
{
    /// <summary>Smaller tensors stay in the graphs, where shape inference can read them.</summary>
    private const int MinBytes = (16 << 10) + 1;

    /// <summary>ONNX Runtime maps the files into memory, and its kernels expect aligned tensors.</summary>
    private const int Alignment = 64;

    private readonly Dictionary<string, (DeviceFile File, long Offset)> _places = [];

    /// <summary>Writes the files.</summary>
    /// <param name="store">Stores what a function writes.</param>
    public FrozenTensors(OnnxModel model, Func<Action<Stream>, DeviceFile> store)
    {
        // The tensors of a pretrained file are kept apart from the job's own and ordered by content, so that other jobs get the same hash.
        var large = model.Graph.Initializer.Where(tensor =>
            (long)tensor.Elements() * tensor.Type().Size() >= MinBytes
        );
        foreach (var origin in large.GroupBy(tensor => StoredData.Of(tensor)?.Source))
        {
            Dictionary<string, long> offsets = [];
            var file = store(stream => WriteData(model, origin, stream, offsets));
            foreach (var (name, offset) in offsets)
                _places[name] = (file, offset);
        }
    }

    /// <summary>The external data files.</summary>
    public IReadOnlyList<DeviceFile> Files =>
        [.. _places.Values.Select(place => place.File).Distinct()];

    /// <summary>Writes a graph that was derived from the model, with references in place of the large constants.</summary>
    public void Write(OnnxModel derived, Stream destination)
    {
        var proto = derived.Proto.Clone();
        foreach (var tensor in proto.Graph.Node.SelectMany(OnnxNodes.NestedTensors))
            OnnxWriter.Inline(derived, tensor);

        var constants = proto.Graph.Initializer;
        for (var i = 0; i < constants.Count; i++)
        {
            if (_places.TryGetValue(constants[i].Name, out var place))
                constants[i] = Reference(constants[i], place.File, place.Offset);
            else
                OnnxWriter.Inline(derived, constants[i]);
        }

        proto.WriteTo(destination);
    }

    private static void WriteData(
        OnnxModel model,
        IEnumerable<TensorProto> tensors,
        Stream stream,
        Dictionary<string, long> offsets
    )
    {
        foreach (
            var equal in tensors
                .GroupBy(tensor => ArtifactId.Of(model.ReadBytes(tensor)).Hex)
                .OrderBy(equal => equal.Key, StringComparer.Ordinal)
        )
        {
            stream.Write(new byte[(Alignment - (stream.Position % Alignment)) % Alignment]);
            foreach (var tensor in equal)
                offsets[tensor.Name] = stream.Position;
            stream.Write(model.ReadBytes(equal.First()));
        }
    }

    private static TensorProto Reference(TensorProto tensor, DeviceFile file, long offset) =>
        new()
        {
            Name = tensor.Name,
            DataType = tensor.DataType,
            Dims = { tensor.Dims },
            DataLocation = 1,
            ExternalData =
            {
                new StringStringEntryProto { Key = "location", Value = file.Sha256.Hex },
                new StringStringEntryProto { Key = "offset", Value = $"{offset}" },
                new StringStringEntryProto
                {
                    Key = "length",
                    Value = $"{OnnxModel.LengthOf(tensor)}",
                },
            },
        };
}
