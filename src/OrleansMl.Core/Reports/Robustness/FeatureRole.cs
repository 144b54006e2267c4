namespace OrleansMl.Core.Reports.Robustness;

/// <summary>How attacks and corruptions treat a feature.</summary>
internal enum FeatureRole
{
    /// <summary>It never changes: a date, token IDs, a mask, or a column without values.</summary>
    Fixed,

    /// <summary>Its pixels change by up to ε.</summary>
    Image,

    /// <summary>Its number, or each element of its vector, changes by up to ε standard deviations.</summary>
    Number,

    /// <summary>Its value is replaced by another known value.</summary>
    Category,

    /// <summary>Words are removed from it.</summary>
    Text,
}
