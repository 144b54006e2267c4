namespace OrleansMl.Labeling.Tasks;

/// <summary>The labels that people gave to the rows of a dataset version.</summary>
/// <param name="Labels">A class index for each row, or -1.</param>
/// <param name="Splits">Each row's split.</param>
/// <param name="Revision">The revision of the manual labels; 0 if there never were any.</param>
/// <param name="Notes">Remarks on labels that were replaced or could not be used.</param>
public sealed record HumanLabels(
    short[] Labels,
    byte[] Splits,
    long Revision,
    IReadOnlyList<string> Notes
);
