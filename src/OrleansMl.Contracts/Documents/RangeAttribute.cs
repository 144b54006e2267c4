namespace OrleansMl.Contracts.Documents;

/// <summary>
/// Declares the allowed range of a numeric property, or of each entry of a list. The bounds of a duration are in seconds. The range is used
/// to validate documents, serving policies and options.
/// </summary>
/// <param name="least">The lower bound.</param>
/// <param name="most">The upper bound.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class RangeAttribute(double least, double most) : Attribute
{
    /// <summary>The lower bound.</summary>
    public double Least => least;

    /// <summary>The upper bound.</summary>
    public double Most => most;

    /// <summary>Whether the lower bound is exclusive.</summary>
    public bool Above { get; init; }

    /// <summary>Whether the upper bound is exclusive.</summary>
    public bool Below { get; init; }

    /// <summary>Checks whether a number is within the range.</summary>
    public bool Contains(double value) =>
        double.IsFinite(value)
        && (Above ? value > least : value >= least)
        && (Below ? value < most : value <= most);
}
