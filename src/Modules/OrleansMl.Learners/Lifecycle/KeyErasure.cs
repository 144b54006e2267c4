using OrleansMl.Core.Erasure;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Lifecycle;

/// <summary>Gives erasures access to the stored states of learners.</summary>
public static class KeyErasure
{
    /// <summary>Returns the field that the keys of a range came from; null if the range does not record it.</summary>
    public static string? KeyFieldOf(string rangeState) => RangeState.Parse(rangeState).KeyField;

    public static LearnedKey Describe(
        string learner,
        int partition,
        string key,
        string fields,
        byte[] state
    )
    {
        var stored = KeyState.Read(state);
        return new(
            learner,
            partition,
            key,
            fields,
            stored.Events,
            [.. stored.Samples.Select(sample => (sample.Position, sample.Row))],
            stored.ListRecent().ConvertAll(recent => recent.Position)
        );
    }

    /// <summary>Returns a key's state without the samples and the history of some events.</summary>
    public static byte[] RemoveEvents(byte[] state, IReadOnlySet<long> positions)
    {
        var key = KeyState.Read(state);
        key.Remove(positions);
        return key.ToBytes();
    }

    /// <summary>Returns a range's state without its first events, which it holds without their keys; null if it has none.</summary>
    public static string? RemoveFirstEvents(string rangeState)
    {
        var range = RangeState.Parse(rangeState);
        if (range.Unchecked is null or [])
            return null;

        range.Unchecked = null;
        return range.ToJson();
    }
}
