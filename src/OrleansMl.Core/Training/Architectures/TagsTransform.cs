namespace OrleansMl.Core.Training.Architectures;

/// <summary>BYTES N×1 → multi-hot N×Values.Count. Unknown tags and missing values have no effect.</summary>
/// <param name="AllowsMissing">Whether requests may omit the value because the dataset has missing values.</param>
public sealed record TagsTransform(
    char Separator,
    IReadOnlyList<string> Values,
    bool AllowsMissing = false
) : InputTransform;
