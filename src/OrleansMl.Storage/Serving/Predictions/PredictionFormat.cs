using System.Text;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// The stored form of a block of predictions. For each row, the head has its request if that differs from the previous row's, its number,
/// its key's hash and its value. The compressed body has the inputs and the keys.
/// </summary>
internal static class PredictionFormat
{
    private const byte Format = 1;
    private const int HalfBits = 64;

    [Flags]
    private enum Fields : byte
    {
        None = 0,
        Key = 1,
        Inputs = 2,
        ParsedId = 4,
        TextId = 8,

        /// <summary>The request's version, reference and experiment, which are otherwise the previous one's.</summary>
        Source = 16,
    }

    public static Block Write(long first, IReadOnlyList<PredictionRecord> rows) =>
        new(
            Part: 0,
            first,
            rows.Count,
            rows.Min(row => row.Request.At),
            rows.Max(row => row.Request.At),
            WriteHead(rows),
            rows.Any(row => row.HasInputs || row.KeyHash != 0) ? WriteBody(rows) : []
        );

    public static BlockReader OpenHead(byte[] head) => new(head, Format);

    public static PredictionRecord[] ReadHead(
        BlockReader reader,
        RowState[] states,
        PredictionBlock block
    )
    {
        var rows = new PredictionRecord[states.Length];
        RequestHeader? request = null;
        for (var i = 0; i < rows.Length; i++)
        {
            var fields = (Fields)reader.ReadByte();
            if ((fields & (Fields.ParsedId | Fields.TextId)) != Fields.None)
                request = ReadRequest(reader, fields, request);

            rows[i] = new(request!, reader.Read7BitEncodedInt(), states[i])
            {
                KeyHash = fields.HasFlag(Fields.Key)
                    ? new UInt128(reader.ReadUInt32(), reader.ReadUInt64())
                    : UInt128.Zero,
                HasInputs = fields.HasFlag(Fields.Inputs),
                Block = block,
                Place = (i, reader.SkipSection()),
            };
        }

        return rows;
    }

    public static ServedRow[] ReadBody(byte[] body, int count)
    {
        var rows = new ServedRow[count];
        if (body.Length == 0)
        {
            Array.Fill(rows, new(null, null));
            return rows;
        }

        using var reader = new BinaryReader(
            new MemoryStream(BlockCompression.Decompress(body)),
            Encoding.UTF8
        );
        for (var i = 0; i < count; i++)
            rows[i] = new(ReadOptional(), ReadOptional());
        return rows;

        string? ReadOptional() => reader.ReadBoolean() ? reader.ReadString() : null;
    }

    private static byte[] WriteHead(IReadOnlyList<PredictionRecord> rows)
    {
        using var writer = new BlockWriter();
        using var value = writer.CreateSection();
        RequestHeader? previous = null;
        foreach (var row in rows)
        {
            var fields =
                (row.KeyHash == 0 ? Fields.None : Fields.Key)
                | (row.HasInputs ? Fields.Inputs : Fields.None)
                | FieldsOf(row.Request, previous);
            writer.Write((byte)fields);
            if (row.Request != previous)
                WriteRequest(writer, fields, row.Request, previous);

            writer.Write7BitEncodedInt(row.Row);
            if (row.KeyHash != 0)
            {
                writer.Write((uint)(row.KeyHash >> HalfBits));
                writer.Write((ulong)row.KeyHash);
            }

            ValueFormat.Write(value, row.Value);
            writer.WriteSection(value);
            previous = row.Request;
        }

        return writer.ToArray(Format);
    }

    private static byte[] WriteBody(IReadOnlyList<PredictionRecord> rows)
    {
        using var bytes = new MemoryStream(rows.Sum(row => (row.Served.Inputs?.Length ?? 0) + 64));
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        foreach (var row in rows)
        {
            WriteOptional(row.Served.Inputs);
            WriteOptional(row.Served.Key);
        }

        return BlockCompression.Compress(bytes.GetBuffer().AsSpan(0, (int)bytes.Length));

        void WriteOptional(string? text)
        {
            writer.Write(text is not null);
            if (text is not null)
                writer.Write(text);
        }
    }

    private static Fields FieldsOf(RequestHeader request, RequestHeader? previous)
    {
        if (request == previous)
            return Fields.None;
        if (
            request.Parsed is not { } id
            || (id.Version, id.Milliseconds) != (request.Version, request.At)
            || id.ToString() != request.Id
        )
            return Fields.TextId | Fields.Source;

        var isSame =
            (previous?.Version, previous?.Reference, previous?.Parsed?.Experiment)
            == (request.Version, request.Reference, id.Experiment);
        return isSame ? Fields.ParsedId : Fields.ParsedId | Fields.Source;
    }

    private static void WriteRequest(
        BlockWriter writer,
        Fields fields,
        RequestHeader request,
        RequestHeader? previous
    )
    {
        if (fields.HasFlag(Fields.Source))
        {
            writer.Write7BitEncodedInt(request.Version);
            writer.WriteText(request.Reference);
            writer.WriteInteger(request.Parsed?.Experiment ?? 0);
        }

        writer.WriteInteger(request.At - (previous?.At ?? 0));
        if (fields.HasFlag(Fields.TextId))
            writer.WriteText(request.Id);
        else
            writer.Write(request.Parsed!.Value.Number);
    }

    private static RequestHeader ReadRequest(
        BlockReader reader,
        Fields fields,
        RequestHeader? previous
    )
    {
        var (version, reference, experiment) = fields.HasFlag(Fields.Source)
            ? (reader.Read7BitEncodedInt(), reader.ReadText(), reader.ReadInteger())
            : (previous!.Version, previous.Reference, previous.Parsed!.Value.Experiment);
        var at = (previous?.At ?? 0) + reader.ReadInteger();
        return fields.HasFlag(Fields.TextId)
            ? RequestHeader.Of(reader.ReadText(), version, reference, at)
            : new(
                version,
                reference,
                at,
                new PredictionId(version, experiment, at, reader.ReadUInt64())
            );
    }
}
