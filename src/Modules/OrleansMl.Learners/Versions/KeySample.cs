namespace OrleansMl.Learners.Versions;

/// <summary>One of a key's latest events, on which another version can be compared with the key's own.</summary>
/// <param name="Moment">The weight times the actual number or log-odds.</param>
/// <param name="Score">The shared number or log-odds of the key's base version; NaN if that rejects the row.</param>
/// <param name="BackupScore">The same for the base version of the key's backup.</param>
internal readonly record struct KeySample(
    ReadOnlyMemory<byte> Row,
    long Position,
    double Weight,
    double Moment,
    double Score,
    double BackupScore = double.NaN
);
