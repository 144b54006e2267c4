using System.Runtime.InteropServices;
using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Rounds;

/// <summary>The previous round's weight change, used to flag updates that point in another direction. Read window by window from two weights files.</summary>
internal sealed class PreviousRoundDelta : IDisposable
{
    private readonly UpdateLayout _layout;
    private readonly IReadOnlyList<IDisposable> _leases;
    private readonly SafetensorsSource _after;
    private readonly SafetensorsSource _before;

    /// <summary>Opens the files.</summary>
    /// <param name="layout">The shared tensors.</param>
    /// <param name="after">The current round's initial weights.</param>
    /// <param name="before">The previous round's initial weights.</param>
    /// <param name="leases">Kept until this is disposed.</param>
    public PreviousRoundDelta(
        UpdateLayout layout,
        string after,
        string before,
        IReadOnlyList<IDisposable> leases
    )
    {
        _layout = layout;
        _leases = leases;
        _after = SafetensorsSource.Open(after);
        _before = SafetensorsSource.Open(before);
    }

    /// <summary>Returns the cosine similarity of an update and the previous change, or null if either is the zero vector.</summary>
    public double? Cosine(UpdateFile update)
    {
        var size = (int)Math.Min(RoundWindow.Elements, _layout.Elements);
        var changes = new float[size];
        var after = new float[size];
        var before = new float[size];
        var product = 0.0;
        var squares = 0.0;
        var steps = 0.0;
        for (long window = 0; window < RoundWindow.Count(_layout.Elements); window++)
        {
            var (offset, count) = RoundWindow.At(window, _layout.Elements);
            update.Read(0, offset, changes.AsSpan(0, count));
            Read(_after, offset, after.AsSpan(0, count));
            Read(_before, offset, before.AsSpan(0, count));
            for (var i = 0; i < count; i++)
            {
                double change = changes[i];
                var step = (double)after[i] - before[i];
                product += change * step;
                squares += change * change;
                steps += step * step;
            }
        }
        return squares > 0 && steps > 0 ? product / Math.Sqrt(squares) / Math.Sqrt(steps) : null;
    }

    public void Dispose()
    {
        _after.Dispose();
        _before.Dispose();
        foreach (var lease in _leases)
            lease.Dispose();
    }

    private void Read(SafetensorsSource source, long offset, Span<float> into)
    {
        foreach (var (tensor, first, count) in _layout.Pieces(offset, into.Length))
        {
            var name = _layout.Tensors[tensor].Name;
            var entry = source.Find(name)
                ?? throw new InvalidDataException(
                    $"The tensor '{name}' is missing from the weights file of a federated round."
                );
            source.Read(entry, first * sizeof(float), MemoryMarshal.AsBytes(into[..count]));
            into = into[count..];
        }
    }
}
