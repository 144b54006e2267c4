using System.Text;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>The stored form of edits: a format number, the distinct strings, and about 11 bytes per edit.</summary>
public static class LabelEdits
{
    private const byte Format = 1;

    /// <summary>Encodes edits in order.</summary>
    public static byte[] Encode(IReadOnlyList<LabelEdit> edits)
    {
        ArgumentNullException.ThrowIfNull(edits);

        var numbers = new OrderedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var edit in edits)
        {
            numbers.TryAdd(edit.Annotator, numbers.Count);
            if (edit.Label is not null)
                numbers.TryAdd(edit.Label, numbers.Count);
        }

        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        writer.Write(Format);
        writer.Write7BitEncodedInt(numbers.Count);
        foreach (var text in numbers.Keys)
            writer.Write(text);
        foreach (var edit in edits)
        {
            writer.Write(edit.Row.Value);
            writer.Write((byte)edit.Action);
            writer.Write7BitEncodedInt(numbers[edit.Annotator]);
            writer.Write7BitEncodedInt(edit.Label is null ? 0 : numbers[edit.Label] + 1);
        }
        return bytes.ToArray();
    }

    /// <summary>Decodes what <see cref="Encode"/> returned.</summary>
    /// <exception cref="InvalidDataException">A newer release wrote the edits.</exception>
    public static IEnumerable<LabelEdit> Decode(byte[] encoded)
    {
        using var reader = new BinaryReader(new MemoryStream(encoded), Encoding.UTF8);
        if (reader.ReadByte() is var format and not Format)
            throw new InvalidDataException(
                $"Expected manual labels in format {Format}, got format {format}. Upgrade this silo so that it can read the labels."
            );

        var texts = new string[reader.Read7BitEncodedInt()];
        for (var i = 0; i < texts.Length; i++)
            texts[i] = reader.ReadString();
        while (reader.BaseStream.Position < encoded.Length)
        {
            var row = new RowId(reader.ReadInt64());
            var action = (LabelAction)reader.ReadByte();
            var annotator = texts[reader.Read7BitEncodedInt()];
            var label = reader.Read7BitEncodedInt();
            yield return new LabelEdit(
                row,
                annotator,
                action,
                label == 0 ? null : texts[label - 1]
            );
        }
    }
}
