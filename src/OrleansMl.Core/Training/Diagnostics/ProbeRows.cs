namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>A small sample of the training rows, in runs of consecutive rows, for checks that do not depend on the model.</summary>
/// <param name="Features">Rows × features, standardized and finite.</param>
/// <param name="Targets">Each row's class index or number.</param>
/// <param name="Classes">The number of classes; 0 if the target is a number.</param>
public sealed record ProbeRows(float[] Features, float[] Targets, int Classes)
{
    /// <summary>The number of rows.</summary>
    public int Count => Targets.Length;

    /// <summary>The number of features.</summary>
    public int Width { get; } = Features.Length / Targets.Length;

    /// <summary>Returns the features of a row.</summary>
    public ReadOnlySpan<float> Row(int row) => Features.AsSpan(row * Width, Width);
}
