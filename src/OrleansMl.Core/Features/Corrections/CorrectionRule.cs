namespace OrleansMl.Core.Features.Corrections;

/// <summary>Decides which rows of one key replace earlier rows.</summary>
public enum CorrectionRule
{
    /// <summary>Every row is a separate event.</summary>
    None,

    /// <summary>
    /// The identity is inferred and includes the event time. It may not be unique, so rows that became available together all count,
    /// until a row with the same identity becomes available later.
    /// </summary>
    Inferred,

    /// <summary>The view names the identity, so only the last available row of each identity counts.</summary>
    Declared,
}
