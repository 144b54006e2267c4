using System.Buffers;
using Google.Protobuf;
using OrleansMl.Core.Protobuf;

namespace OrleansMl.Core.OnnxFiles;

/// <summary>Bytes whose length is known before they are written. A message's length precedes it, and its weights need not fit in memory.</summary>
public sealed record FilePiece(long Length, Action<Stream> Write)
{
    private const int CopyBytes = 1 << 20;

    public static FilePiece Empty { get; } = Join();

    public static FilePiece Of(byte[] bytes) => new(bytes.Length, stream => stream.Write(bytes));

    public static FilePiece Of(IMessage message) =>
        new(message.CalculateSize(), stream => message.WriteTo(stream));

    /// <summary>Refers to a range of a stream, which must stay open until the piece is written.</summary>
    public static FilePiece Of(Stream source, long offset, long length) =>
        new(length, stream => Copy(source, offset, length, stream));

    public static FilePiece Join(params FilePiece[] pieces) =>
        new(pieces.Sum(piece => piece.Length), stream =>
            Array.ForEach(pieces, piece => piece.Write(stream))
        );

    /// <summary>Returns these bytes as a field of the enclosing message.</summary>
    public FilePiece In(int field) => Join(Of(ProtobufWriter.Head(field, Length)), this);

    private static void Copy(Stream source, long offset, long length, Stream destination)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(CopyBytes);
        source.Position = offset;
        for (var left = length; left > 0; left -= CopyBytes)
        {
            var bytes = buffer.AsSpan(0, (int)Math.Min(left, CopyBytes));
            source.ReadExactly(bytes);
            destination.Write(bytes);
        }
        ArrayPool<byte>.Shared.Return(buffer);
    }
}
