using System.Buffers;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>An output format for a file's predictions.</summary>
internal interface IRowFormat
{
    /// <summary>The response's media type.</summary>
    string ContentType { get; }

    /// <summary>Writes any header before the rows.</summary>
    void WriteHead(IBufferWriter<byte> target);

    void Write(IBufferWriter<byte> target, RowPredictions answers);
}
