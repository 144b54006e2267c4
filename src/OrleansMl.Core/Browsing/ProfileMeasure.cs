namespace OrleansMl.Core.Browsing;

/// <summary>What the bins of a <see cref="ColumnProfile"/> count.</summary>
public enum ProfileMeasure
{
    /// <summary>Equal values.</summary>
    Category,

    /// <summary>Ranges of numbers or dates.</summary>
    Value,

    /// <summary>Ranges of text lengths, in UTF-16 characters.</summary>
    Length,

    /// <summary>Ranges of the mean of an image's pixels (0 to 255) or of a vector's elements.</summary>
    Mean,
}
