using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Erasure;

namespace OrleansMl.Core.Learners;

/// <summary>Gives erasures access to the stored states of learners.</summary>
public static class KeyErasure
{
    /// <summary>Returns the field that the keys of a range came from; null if the range does not record it.</summary>
    public static string? KeyFieldOf(string rangeState) => RangeState.Parse(rangeState).KeyField;

    /// <summary>Returns a key's state without the sampled events that concern erased values; null if it has none.</summary>
    public static byte[]? RemoveSamples(byte[] state, ErasedValues values)
    {
        var key = KeyState.Read(state);
        var removed = key.Samples.RemoveAll(sample =>
            JsonEraser.Concerns(values, new EventMessage { Id = "", Data = sample.Row })
        );
        return removed == 0 ? null : key.ToBytes();
    }
}
