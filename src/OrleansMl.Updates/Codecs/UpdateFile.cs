using Microsoft.Win32.SafeHandles;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// A device's update, validated to contain exactly the arrays that the plan specifies. Their order is irrelevant, since common safetensors
/// writers sort by name. Supports concurrent reads.
/// </summary>
public sealed class UpdateFile : IDisposable
{
    /// <summary>The maximum number of tensor sets: weight deltas and SCAFFOLD control variate deltas.</summary>
    public const int MostSets = 2;

    private readonly SafetensorsSource _source;
    private readonly SafetensorsEntry[] _entries;
    private readonly int _arrays;

    private UpdateFile(
        SafetensorsSource source,
        UpdateLayout layout,
        IUpdateCodec codec,
        SafetensorsEntry[] entries,
        int arrays
    )
    {
        _source = source;
        _entries = entries;
        _arrays = arrays;
        Layout = layout;
        Codec = codec;
    }

    /// <summary>The shared tensors.</summary>
    public UpdateLayout Layout { get; }

    /// <summary>The codec that decodes the update.</summary>
    public IUpdateCodec Codec { get; }

    /// <summary>The number of tensor sets, 1 or 2.</summary>
    public int Sets => _entries.Length / Math.Max(1, _arrays);

    /// <summary>Device-reported metadata, not validated.</summary>
    public IReadOnlyDictionary<string, string> Metadata => _source.Header.Metadata;

    /// <summary>Returns the name prefix of a set's arrays.</summary>
    public static string Prefix(int set) =>
        set switch
        {
            0 => "",
            1 => "control/",
            _ => throw new ArgumentOutOfRangeException(
                nameof(set),
                set,
                "The parameter 'set' must be 0 (weight changes) or 1 (control variates)."
            ),
        };

    /// <summary>Returns the maximum valid file size. Larger files can be rejected unread.</summary>
    public static long MostBytes(UpdateLayout layout, IUpdateCodec codec, int sets = 1)
    {
        var arrays = Describe(layout, codec, sets);
        return 8 + MaxHeaderBytes(arrays) + arrays.Sum(static a => a.Bytes);
    }

    /// <summary>Opens an update in memory. The content must not change while it is in use.</summary>
    /// <param name="content">The whole file.</param>
    /// <param name="layout">The plan's tensors.</param>
    /// <param name="codec">The plan's encoding.</param>
    /// <param name="sets">The number of sets that the strategy requires, 1 or 2.</param>
    /// <exception cref="InvalidDataException">The update does not match the plan; the message gives the array and the expected and actual values.</exception>
    public static UpdateFile Open(
        ReadOnlyMemory<byte> content,
        UpdateLayout layout,
        IUpdateCodec codec,
        int sets = 1
    )
    {
        var arrays = Describe(layout, codec, sets);
        return Open(
            SafetensorsSource.Of(content, MaxHeaderBytes(arrays)),
            layout,
            codec,
            arrays,
            sets
        );
    }

    /// <summary>Opens an update on disk. Takes ownership of the handle, and closes it if validation fails.</summary>
    /// <inheritdoc cref="Open(ReadOnlyMemory{byte}, UpdateLayout, IUpdateCodec, int)"/>
    public static UpdateFile Open(
        SafeFileHandle file,
        UpdateLayout layout,
        IUpdateCodec codec,
        int sets = 1
    )
    {
        ArgumentNullException.ThrowIfNull(file);
        try
        {
            var arrays = Describe(layout, codec, sets);
            return Open(
                SafetensorsSource.Of(file, MaxHeaderBytes(arrays)),
                layout,
                codec,
                arrays,
                sets
            );
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Reads a window of a set, decoded.</summary>
    /// <inheritdoc cref="IUpdateCodec.Decode"/>
    public void Read(int set, long offset, Span<float> into) =>
        Codec.Decode(this, set, offset, into);

    /// <summary>Reads bytes of an array, for a codec.</summary>
    /// <param name="set">0 or 1.</param>
    /// <param name="array">The array's index in <see cref="IUpdateCodec.Describe"/>.</param>
    /// <param name="offset">The first byte in the array.</param>
    /// <param name="into">The buffer, which is filled completely.</param>
    public void ReadBytes(int set, int array, long offset, Span<byte> into) =>
        _source.Read(_entries[(set * _arrays) + array], offset, into);

    /// <summary>Gets a zero-copy view of a set, if it is in memory as plain floats in layout order.</summary>
    /// <param name="set">0 or 1.</param>
    /// <param name="floats">The flat set.</param>
    public bool TryGetFloats(int set, out ReadOnlyMemory<float> floats)
    {
        floats = default;
        if (Codec is not Float32Codec || !_source.InMemory || !BitConverter.IsLittleEndian)
            return false;
        var entries = _entries.AsSpan(set * _arrays, _arrays);
        for (var i = 1; i < entries.Length; i++)
            if (entries[i].Begin != entries[i - 1].End)
                return false;
        if (entries.Length > 0)
            floats = new FloatMemory(
                _source.Content.Slice(
                    checked((int)(_source.Header.DataOffset + entries[0].Begin)),
                    checked((int)(entries[^1].End - entries[0].Begin))
                )
            ).Memory;
        return true;
    }

    /// <summary>Closes the file on disk, if there is one.</summary>
    public void Dispose() => _source.Dispose();

    private static UpdateFile Open(
        SafetensorsSource source,
        UpdateLayout layout,
        IUpdateCodec codec,
        EncodedTensor[] arrays,
        int sets
    )
    {
        var found = source.Header.Entries.ToDictionary(static e => e.Name);
        var entries = new SafetensorsEntry[arrays.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            var expected = arrays[i];
            if (!found.Remove(expected.Name, out var entry))
                throw new InvalidDataException(
                    $"The update has no array '{expected.Name}'. Include that array, with the type and shape {Text(expected.Type, expected.Shape)}."
                );
            if (entry.Type != expected.Type || !entry.Shape.SequenceEqual(expected.Shape))
                throw new InvalidDataException(
                    $"The update has an array of the wrong type or shape: '{expected.Name}' is {Text(entry.Type, entry.Shape)}; expected {Text(expected.Type, expected.Shape)}."
                );
            entries[i] = entry;
        }
        if (found.Count > 0)
            throw new InvalidDataException(
                $"The update has an unexpected array '{found.Keys.Order(StringComparer.Ordinal).First()}'. Send only the arrays that this round requires."
            );
        return new UpdateFile(source, layout, codec, entries, arrays.Length / sets);
    }

    private static EncodedTensor[] Describe(UpdateLayout layout, IUpdateCodec codec, int sets)
    {
        ArgumentNullException.ThrowIfNull(codec);
        ArgumentOutOfRangeException.ThrowIfLessThan(sets, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sets, MostSets);
        var set = codec.Describe(layout);
        return
        [
            .. Enumerable
                .Range(0, sets)
                .SelectMany(s => set.Select(a => a with { Name = Prefix(s) + a.Name })),
        ];
    }

    /// <summary>Allows for each array's entry with an escaped name, plus typical metadata.</summary>
    private static long MaxHeaderBytes(EncodedTensor[] arrays) =>
        65_536 + arrays.Sum(static a => 256L + (6 * a.Name.Length) + (20 * a.Shape.Count));

    private static string Text(SafetensorsType type, IReadOnlyList<long> shape) =>
        $"{type} [{string.Join(", ", shape)}]";
}
