using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// An editable ONNX model whose large tensors stay in their file until they are read. The file must outlive the model. The main
/// graph's <c>Constant</c> nodes with a tensor value appear as initializers, and are listed in <see cref="Literals"/>.
/// </summary>
public sealed class OnnxModel
{
    private const int CopyBytes = 1 << 20;

    private readonly List<Func<Stream>> _files;

    private OnnxModel(ModelProto proto, List<Func<Stream>> files, IEnumerable<string> literals)
    {
        Proto = proto;
        _files = files;
        Literals = new HashSet<string>(literals);
    }

    /// <summary>The model. Read the elements of its tensors with <see cref="ReadBytes(TensorProto)"/>.</summary>
    public ModelProto Proto { get; }

    /// <summary>The main graph.</summary>
    public GraphProto Graph => Proto.Graph;

    /// <summary>The names of the initializers that are <c>Constant</c> nodes in the file.</summary>
    public ISet<string> Literals { get; }

    /// <summary>The version of the standard operator set; 0 if the model imports none.</summary>
    public long Opset =>
        Proto.OpsetImport.FirstOrDefault(set => set.Domain is "" or "ai.onnx")?.Version ?? 0;

    /// <summary>Reads a file's structure.</summary>
    /// <param name="open">Opens the file, now and whenever a large tensor is read.</param>
    /// <exception cref="InvalidDataException">The file is malformed or too large. The message is a clause about the model.</exception>
    public static OnnxModel Read(Func<Stream> open)
    {
        using var file = open();
        return Create(OnnxStructure.Read(file), open);
    }

    /// <summary>Wraps a model that is entirely in memory.</summary>
    public static OnnxModel Of(ModelProto proto) => Create(proto, () => Stream.Null);

    /// <summary>Returns a copy that shares the tensors' elements.</summary>
    public OnnxModel Clone() => new(Proto.Clone(), [.. _files], Literals);

    /// <summary>Puts copies of another model's nodes and constants before this model's. The names must not collide, and both files must outlive this model.</summary>
    public void Prepend(OnnxModel other)
    {
        var graph = other.Graph.Clone();
        foreach (
            var tensor in graph.Initializer.Concat(graph.Node.SelectMany(OnnxNodes.NestedTensors))
        )
        {
            if (StoredData.Of(tensor) is { } stored)
                tensor.ExternalData[0] = (
                    stored with
                    {
                        Source = stored.Source + _files.Count,
                    }
                ).ToEntry();
        }
        _files.AddRange(other._files);

        graph.Node.AddRange(Graph.Node);
        Graph.Node.Clear();
        Graph.Node.AddRange(graph.Node);
        Graph.Initializer.AddRange(graph.Initializer);
        Graph.ValueInfo.AddRange(graph.ValueInfo);
        Literals.UnionWith(other.Literals);
    }

    /// <summary>Returns the metadata value of a key, or null.</summary>
    public string? FindMetadata(string key) =>
        Proto.MetadataProps.LastOrDefault(entry => entry.Key == key)?.Value;

    /// <summary>Adds or replaces a metadata value.</summary>
    public void SetMetadata(string key, string value)
    {
        Proto.MetadataProps.RemoveWhere(entry => entry.Key == key);
        Proto.MetadataProps.Add(new StringStringEntryProto { Key = key, Value = value });
    }

    /// <summary>Returns a numeric tensor's elements: row-major and little-endian.</summary>
    /// <exception cref="InvalidDataException">The data does not match the shape.</exception>
    public byte[] ReadBytes(TensorProto tensor)
    {
        var bytes = new byte[LengthOf(tensor)];
        ReadBytes(tensor, bytes);
        return bytes;
    }

    /// <summary>Fills a span with a numeric tensor's first elements.</summary>
    /// <exception cref="InvalidDataException">The data does not match the shape.</exception>
    public void ReadBytes(TensorProto tensor, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            destination.Length,
            LengthOf(tensor),
            nameof(destination)
        );
        if (StoredData.Of(tensor) is not { } stored)
        {
            TensorProtos.InlineBytes(tensor)[..destination.Length].CopyTo(destination);
            return;
        }

        using var file = _files[stored.Source]();
        file.Position = stored.Offset;
        if (stored.Type is not { } original)
        {
            file.ReadExactly(destination);
            return;
        }

        var floats = MemoryMarshal.Cast<byte, float>(destination);
        var bytes = new byte[floats.Length * original.Size()];
        file.ReadExactly(bytes);
        TensorProtos.ToFloats(original, bytes, floats);
    }

    /// <summary>Returns up to <paramref name="count"/> elements of a floating-point tensor as FP32.</summary>
    public float[] ReadFloats(TensorProto tensor, int count = int.MaxValue)
    {
        var size = tensor.Type().Size();
        var floats = new float[Math.Min(count, LengthOf(tensor) / size)];
        if (tensor.Type() is DataType.Float)
        {
            ReadBytes(tensor, MemoryMarshal.AsBytes(floats.AsSpan()));
            return floats;
        }

        var bytes = new byte[floats.Length * size];
        ReadBytes(tensor, bytes);
        TensorProtos.ToFloats(tensor.Type(), bytes, floats);
        return floats;
    }

    /// <summary>Converts a floating-point tensor to FP32. A large tensor is converted whenever it is read.</summary>
    public void ConvertToFloat(TensorProto tensor)
    {
        if (tensor.Type() is DataType.Float)
            return;

        if (StoredData.Of(tensor) is { } stored)
            tensor.ExternalData[0] = (stored with { Type = tensor.Type() }).ToEntry();
        else
        {
            tensor.RawData = ByteString.CopyFrom(MemoryMarshal.AsBytes<float>(ReadFloats(tensor)));
            tensor.Int32Data.Clear();
            tensor.DoubleData.Clear();
        }
        tensor.DataType = (int)DataType.Float;
    }

    /// <summary>Gives an FP32 tensor new elements. Those of a large tensor are computed whenever they are read, and not kept.</summary>
    public void Replace(TensorProto tensor, Action<Span<float>> compute)
    {
        var length = LengthOf(tensor);
        if (StoredData.Of(tensor) is null)
        {
            tensor.RawData = UnsafeByteOperations.UnsafeWrap(Compute());
            tensor.FloatData.Clear();
            return;
        }

        tensor.ExternalData[0] = new StoredData(0, length, Type: null, _files.Count).ToEntry();
        _files.Add(() => new MemoryStream(Compute(), writable: false));

        byte[] Compute()
        {
            var bytes = new byte[length];
            compute(MemoryMarshal.Cast<byte, float>(bytes.AsSpan()));
            return bytes;
        }
    }

    /// <summary>Returns the bytes of a numeric tensor's elements, after checking that the file has them.</summary>
    /// <exception cref="InvalidDataException">The data does not match the shape.</exception>
    public static int LengthOf(TensorProto tensor)
    {
        var stored = StoredData.Of(tensor);
        var length = (long)tensor.Elements() * tensor.Type().Size();
        var expected = (long)tensor.Elements() * (stored?.Type ?? tensor.Type()).Size();
        var actual = stored?.Length ?? TensorProtos.InlineBytes(tensor).Length;
        if (tensor.Type().Size() == 0)
            throw new InvalidDataException(
                $"the tensor '{tensor.Name}' has the unsupported element type {tensor.Type()}."
            );

        return expected == actual && length <= Array.MaxLength
            ? (int)length
            : throw new InvalidDataException(
                $"the tensor '{tensor.Name}' of shape [{string.Join(", ", tensor.Dims)}] needs {expected:N0} bytes, but has {actual:N0}."
            );
    }

    /// <summary>Returns the elements of a floating-point tensor at some row-major positions.</summary>
    internal float[] SampleFloats(TensorProto tensor, IEnumerable<long> positions)
    {
        LengthOf(tensor);
        var stored = StoredData.Of(tensor);
        var type = stored?.Type ?? tensor.Type();
        var element = new byte[type.Size()];
        var value = new float[1];
        using Stream source = stored is null
            ? new MemoryStream(ReadBytes(tensor))
            : _files[stored.Source]();
        return
        [
            .. positions.Select(position =>
            {
                source.Position = (stored?.Offset ?? 0) + (position * element.Length);
                source.ReadExactly(element);
                TensorProtos.ToFloats(type, element, value);
                return value[0];
            }),
        ];
    }

    /// <summary>Returns the bytes of a large tensor as they are written.</summary>
    internal byte[] ReadStored(TensorProto tensor, StoredData stored)
    {
        if (stored.Type is not null)
            return ReadBytes(tensor);

        using var file = _files[stored.Source]();
        var bytes = new byte[Math.Min(stored.Length, file.Length)];
        file.Position = stored.Offset;
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>Writes the bytes of <see cref="ReadStored"/> through a small buffer.</summary>
    internal void CopyStored(StoredData stored, Stream destination)
    {
        using var file = _files[stored.Source]();
        file.Position = stored.Offset;
        var buffer = ArrayPool<byte>.Shared.Rent(CopyBytes);
        for (var left = stored.Length; left > 0; left -= CopyBytes)
        {
            var bytes = buffer.AsSpan(0, (int)Math.Min(left, CopyBytes));
            file.ReadExactly(bytes);
            destination.Write(stored.Type is { } type ? Widen(type, bytes) : bytes);
        }
        ArrayPool<byte>.Shared.Return(buffer);

        static Span<byte> Widen(DataType type, ReadOnlySpan<byte> bytes)
        {
            var floats = new float[bytes.Length / type.Size()];
            TensorProtos.ToFloats(type, bytes, floats);
            return MemoryMarshal.AsBytes(floats.AsSpan());
        }
    }

    private static OnnxModel Create(ModelProto proto, Func<Stream> open)
    {
        if (proto.Graph is not { } graph)
            throw new InvalidDataException("it contains no graph.");

        List<string> literals = [];
        foreach (var node in graph.Node.Where(IsLiteral))
        {
            var tensor = node.Attribute[0].T;
            tensor.Name = node.Output[0];
            graph.Initializer.Add(tensor);
            literals.Add(tensor.Name);
        }
        graph.Node.RemoveWhere(IsLiteral);
        return new OnnxModel(proto, [open], literals);

        static bool IsLiteral(NodeProto node) =>
            node is { OpType: "Constant", Output.Count: 1, Attribute: [{ T: not null }] };
    }
}
