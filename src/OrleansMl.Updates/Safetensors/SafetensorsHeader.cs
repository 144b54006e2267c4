namespace OrleansMl.Updates.Safetensors;

/// <summary>The beginning of a safetensors file, checked: its arrays fill the rest without gap or overlap.</summary>
/// <param name="Entries">In the order of their bytes.</param>
/// <param name="Metadata">Free text by key.</param>
/// <param name="DataOffset">Where the first array begins in the file.</param>
public sealed record SafetensorsHeader(
    IReadOnlyList<SafetensorsEntry> Entries,
    IReadOnlyDictionary<string, string> Metadata,
    long DataOffset
)
{
    /// <summary>The file's length.</summary>
    public long FileBytes => DataOffset + (Entries.Count == 0 ? 0 : Entries[^1].End);

    /// <summary>A header for a file that is to be written: its arrays one after the other.</summary>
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
