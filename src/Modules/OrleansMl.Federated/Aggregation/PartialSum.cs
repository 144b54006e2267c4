using System.Runtime.InteropServices;
using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Aggregation;

/// <summary>
/// A leaf's fixed-point sums of updates, one per tensor set, at the round's scale. Stored as safetensors with the 64-bit integer tensor
/// <c>sum</c>, plus <c>sum2</c> for a second set. Equal sums produce identical bytes. Supports concurrent reads.
/// </summary>
public sealed class PartialSum : IDisposable
{
    private static readonly string[] Names = ["sum", "sum2"];

    private readonly SafetensorsSource? _file;
    private readonly IReadOnlyList<FixedPointSum> _sums;

    private PartialSum(SafetensorsSource? file, IReadOnlyList<FixedPointSum> sums, long elements)
    {
        _file = file;
        _sums = sums;
        Elements = elements;
        Sets = file?.Header.Entries.Count ?? sums.Count;
    }

    /// <summary>The number of elements per set.</summary>
    public long Elements { get; }

    /// <summary>The number of sets, 1 or 2.</summary>
    public int Sets { get; }

    /// <summary>Wraps in-memory sums without taking ownership.</summary>
    /// <param name="sums">One sum per set, all of equal length.</param>
    public static PartialSum Of(IReadOnlyList<FixedPointSum> sums)
    {
        Check(sums);
        return new(null, sums, sums[0].Elements);
    }

    /// <summary>Opens a file that <see cref="Write"/> wrote.</summary>
    /// <exception cref="InvalidDataException">The file is not a partial sum; the message gives the path and reason.</exception>
    public static PartialSum Open(string path)
    {
        var file = SafetensorsSource.Open(path);
        var entries = file.Header.Entries;
        var sound =
            entries.Count is 1 or 2
            && entries
                .Select(
                    (e, i) =>
                        e.Name == Names[i]
                        && e.Type is SafetensorsType.I64
                        && e.Shape.SequenceEqual(entries[0].Shape)
                        && e.Shape.Count == 1
                )
                .All(static same => same);
        if (sound)
            return new(file, [], entries[0].Shape[0]);
        file.Dispose();
        throw new InvalidDataException(
            $"{Path.GetFileName(path)} is not a file of summed updates. Expected a one-dimensional I64 tensor 'sum', and optionally a tensor 'sum2' of the same type and shape. Found: {string.Join(", ", entries.Select(static e => $"'{e.Name}' {e.Type} [{string.Join(", ", e.Shape)}]"))}."
        );
    }

    /// <summary>Writes sums to a stream.</summary>
    /// <param name="sums">One sum per set, all of equal length.</param>
    public static void Write(Stream stream, IReadOnlyList<FixedPointSum> sums)
    {
        ArgumentNullException.ThrowIfNull(stream);
        Check(sums);
        stream.Write(
            SafetensorsWriter.Header(
                SafetensorsHeader.Of(
                    sums.Select(
                        static (s, i) =>
                            (Names[i], SafetensorsType.I64, (IReadOnlyList<long>)[s.Elements])
                    ),
                    new Dictionary<string, string>()
                )
            )
        );
        foreach (var sum in sums)
            for (long window = 0; window < RoundWindow.Count(sum.Elements); window++)
                stream.Write(MemoryMarshal.AsBytes(sum.Window(window)));
    }

    /// <summary>Reads a window of a set.</summary>
    /// <param name="set">The zero-based set index.</param>
    /// <param name="offset">The window's first element.</param>
    /// <param name="into">The buffer, which is filled completely.</param>
    public void Read(int set, long offset, Span<long> into)
    {
        if (_file is null)
            _sums[set].Read(offset, into);
        else
            _file.Read(
                _file.Header.Entries[set],
                offset * sizeof(long),
                MemoryMarshal.AsBytes(into)
            );
    }

    public void Dispose() => _file?.Dispose();

    private static void Check(IReadOnlyList<FixedPointSum> sums)
    {
        ArgumentNullException.ThrowIfNull(sums);
        if (sums.Count is not (1 or 2) || sums.Any(s => s.Elements != sums[0].Elements))
            throw new ArgumentException(
                $"Expected one or two arrays of summed updates, all of the same length; got the lengths {string.Join(" and ", sums.Select(static s => s.Elements))}.",
                nameof(sums)
            );
    }
}
