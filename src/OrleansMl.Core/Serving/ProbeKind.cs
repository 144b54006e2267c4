namespace OrleansMl.Core.Serving;

/// <summary>What the values that a model is tried with look like; models that take one kind may refuse another.</summary>
internal enum ProbeKind
{
    /// <summary>Numbers of all signs and sizes; whole numbers that name rows of the same call; texts that the model knows.</summary>
    Rows,

    /// <summary>Positive numbers; whole numbers that the model's encoders know, else digits; texts that are numbers.</summary>
    Known,

    /// <summary>Digits as numbers and texts; whole numbers are 0 or 1.</summary>
    Digits,

    /// <summary>Numbers of all signs and sizes; everything else is 0.</summary>
    Zeros,
}
