namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>What a version has learned that no update may continue from.</summary>
public enum VersionFlaw
{
    None,
    ErasedRows,
    CorrectedLabels,
    LeakedInputs,
}
