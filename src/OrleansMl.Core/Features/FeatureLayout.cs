using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>
/// The binary layout of an event in memory and on disk: event time, availability time, missing-value mask, then 8 bytes per value. A string's
/// slot holds the offset and length of its bytes, which follow the event. Immutable.
/// </summary>
public sealed class FeatureLayout
{
    /// <param name="hasKnown">Whether events have an availability time. Otherwise they are available immediately.</param>
    public FeatureLayout(IReadOnlyList<ColumnKind> kinds, bool hasKnown)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        Kinds = kinds;
        HasKnown = hasKnown;
        MissingAt = hasKnown ? 2 * sizeof(long) : sizeof(long);
        ValuesAt = MissingAt + ((kinds.Count + 63) / 64 * sizeof(long));
        EventSize = ValuesAt + (kinds.Count * sizeof(long));
        TextValues = [.. Enumerable.Range(0, kinds.Count).Where(i => kinds[i] is ColumnKind.Text)];
    }

    /// <summary>The kind of each event value.</summary>
    public IReadOnlyList<ColumnKind> Kinds { get; }

    /// <summary>Whether events have an availability time.</summary>
    public bool HasKnown { get; }

    /// <summary>How the writer resolves corrections. Readers do not need it: a block stores the result.</summary>
    public CorrectionRule Corrections { get; init; }

    /// <summary>An event's size in bytes, excluding its strings.</summary>
    public int EventSize { get; }

    /// <summary>Bytes of the <see cref="EventRevision"/> that follows an event's texts until the event is put into a block.</summary>
    internal int RevisionSize => Corrections is CorrectionRule.None ? 0 : EventRevision.Size;

    internal int MissingAt { get; }

    internal int ValuesAt { get; }

    /// <summary>The places of the values that are strings.</summary>
    internal int[] TextValues { get; }
}
