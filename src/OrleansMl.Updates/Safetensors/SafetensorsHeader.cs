namespace OrleansMl.Updates.Safetensors;

/// <summary>A validated safetensors header, whose arrays cover the data section without gaps or overlaps.</summary>
/// <param name="Entries">The arrays, in offset order.</param>
/// <param name="Metadata">Arbitrary string metadata.</param>
/// <param name="DataOffset">The file offset of the first array.</param>
public sealed record SafetensorsHeader(
    IReadOnlyList<SafetensorsEntry> Entries,
    IReadOnlyDictionary<string, string> Metadata,
    long DataOffset
)
{
    /// <summary>The file's length.</summary>
    public long FileBytes => DataOffset + (Entries.Count == 0 ? 0 : Entries[^1].End);

    /// <summary>Creates a header that lays the arrays out consecutively.</summary>
    public static SafetensorsHeader Of(
        IEnumerable<(string Name, SafetensorsType Type, IReadOnlyList<long> Shape)> arrays,
        IReadOnlyDictionary<string, string> metadata
    )
    {
        var entries = new List<SafetensorsEntry>();
        long place = 0;
        foreach (var (name, type, shape) in arrays)
        {
            var entry = new SafetensorsEntry(name, type, shape, place, place);
            place = checked(
                place
                + (
                    entry.Bytes()
                    ?? throw new ArgumentException(
                        $"'{name}' has too many elements.",
                        nameof(arrays)
                    )
                )
            );
            entries.Add(entry with { End = place });
        }
        var header = new SafetensorsHeader(entries, metadata, 0);
        return header with { DataOffset = SafetensorsWriter.Header(header).Length };
    }
}
