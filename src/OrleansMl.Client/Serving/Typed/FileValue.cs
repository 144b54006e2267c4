using System.Buffers;
using System.Buffers.Binary;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>The content of a file, as one element of a BYTES tensor.</summary>
internal sealed class FileValue : TensorValue<byte[]>
{
    public static FileValue Instance { get; } = new();

    public override bool IsScalar => true;

    public override long Count(byte[] value) => 1;

    public override void Write(byte[] value, IBufferWriter<byte> target)
    {
        var span = target.GetSpan(sizeof(uint) + value.Length);
        BinaryPrimitives.WriteInt32LittleEndian(span, value.Length);
        value.CopyTo(span[sizeof(uint)..]);
        target.Advance(sizeof(uint) + value.Length);
    }

    public override byte[] Read(ReadOnlySpan<byte> data, ref int at, ReadOnlySpan<long> row)
    {
        var file = data.Slice(
            at + sizeof(uint),
            BinaryPrimitives.ReadInt32LittleEndian(data[at..])
        );
        at += sizeof(uint) + file.Length;
        return file.ToArray();
    }
}
