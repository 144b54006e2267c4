namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>What the choice of a row depends on.</summary>
/// <param name="Position">The row's index in the dataset.</param>
/// <param name="Version">The dataset version that added it.</param>
/// <param name="Time">Its time; 0 if the dataset has no time column.</param>
/// <param name="Target">Its first output's value, or a code of its class.</param>
internal readonly record struct ScannedRow(
    long Position,
    int Version,
    byte Split,
    double Time,
    double Target
);
