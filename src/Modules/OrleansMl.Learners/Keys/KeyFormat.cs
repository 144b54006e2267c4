namespace OrleansMl.Learners.Keys;

/// <summary>The first byte of a serialized <see cref="KeyState"/>.</summary>
internal enum KeyFormat
{
    /// <summary>The only format that releases up to 0.8.0 read.</summary>
    Plain = 1,

    /// <summary>The recent events and the samples use <see cref="DeltaCoding"/>.</summary>
    Compact = 2,
}
