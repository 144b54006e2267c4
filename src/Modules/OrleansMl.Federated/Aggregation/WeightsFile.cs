using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Aggregation;

/// <summary>Accesses a weights file's shared tensors as one flat vector, ignoring its other contents.</summary>
public static class WeightsFile
{
    /// <summary>Extracts one model's weights, without SCAFFOLD control variates or the job's other models.</summary>
    /// <param name="from">A round's global weights file.</param>
    /// <param name="to">The file to write.</param>
    /// <param name="cluster">The zero-based model index.</param>
    public static void WriteModel(string from, string to, int cluster = 0)
    {
        using var source = SafetensorsSource.Open(from);
        var kept = source
            .Header.Entries.Where(static e =>
                !e.Name.StartsWith(UpdateFile.Prefix(1), StringComparison.Ordinal)
                && !ClusterTensors.IsOther(e.Name)
            )
            .ToList();
        using var target =
            kept.Count == source.Header.Entries.Count
                ? SafetensorsTarget.Create(to, source)
                : SafetensorsTarget.Create(
                    to,
                    kept.Select(static e => (e.Name, e.Type, e.Shape)),
                    source.Header.Metadata
                );
        for (var i = 0; i < kept.Count; i++)
            Copy(
                source,
                source.Find(ClusterTensors.Prefix(cluster) + kept[i].Name) ?? kept[i],
                target,
                target.Header.Entries[i]
            );
    }

    /// <summary>Finds the entries of the layout's tensors under a name prefix.</summary>
    /// <exception cref="InvalidDataException">A tensor is missing or has the wrong type or shape.</exception>
    internal static SafetensorsEntry[] Find(
        SafetensorsHeader header,
        UpdateLayout layout,
        SafetensorsType type,
        string prefix = ""
    )
    {
        var entries = header.Entries.ToDictionary(static e => e.Name);
        return
        [
            .. layout.Tensors.Select(t =>
                entries.TryGetValue(prefix + t.Name, out var entry)
                && entry.Type == type
                && entry.Shape.SequenceEqual(t.Shape)
                    ? entry
                    : throw new InvalidDataException(
                        $"The file has no tensor '{prefix}{t.Name}' of type {type} and shape [{string.Join(", ", t.Shape)}]."
                    )
            ),
        ];
    }

    /// <summary>Reads a window of the flat tensors.</summary>
    internal static void Read<T>(
        SafetensorsSource source,
        SafetensorsEntry[] entries,
        UpdateLayout layout,
        long offset,
        Span<T> into
    )
        where T : unmanaged
    {
        foreach (var (tensor, first, count) in layout.Pieces(offset, into.Length))
        {
            source.Read(
                entries[tensor],
                first * Unsafe.SizeOf<T>(),
                MemoryMarshal.AsBytes(into[..count])
            );
            into = into[count..];
        }
    }

    /// <summary>Writes a window of the flat tensors.</summary>
    internal static void Write<T>(
        SafetensorsTarget target,
        SafetensorsEntry[] entries,
        UpdateLayout layout,
        long offset,
        ReadOnlySpan<T> values
    )
        where T : unmanaged
    {
        foreach (var (tensor, first, count) in layout.Pieces(offset, values.Length))
        {
            target.Write(
                entries[tensor],
                first * Unsafe.SizeOf<T>(),
                MemoryMarshal.AsBytes(values[..count])
            );
            values = values[count..];
        }
    }

    /// <summary>Copies an array from file to file.</summary>
    internal static void Copy(
        SafetensorsSource source,
        SafetensorsEntry from,
        SafetensorsTarget target,
        SafetensorsEntry to
    )
    {
        var buffer = new byte[(int)Math.Min(1 << 20, from.End - from.Begin)];
        for (long offset = 0; offset < from.End - from.Begin; offset += buffer.Length)
        {
            var part = buffer.AsSpan(
                0,
                (int)Math.Min(buffer.Length, from.End - from.Begin - offset)
            );
            source.Read(from, offset, part);
            target.Write(to, offset, part);
        }
    }
}
