namespace OrleansMl.Core.Serving;

/// <summary>The distribution of probe values. A model may accept one kind and reject another.</summary>
internal enum ProbeKind
{
    /// <summary>Floats of any sign and magnitude, integers that index the request's rows, and strings known to the model.</summary>
    Rows,

    /// <summary>Positive floats, integers known to the model's encoders (or else digits), and numeric strings.</summary>
    Known,

    /// <summary>Single digits as floats and strings; integers are 0 or 1.</summary>
    Digits,

    /// <summary>Floats of any sign and magnitude; everything else is 0.</summary>
    Zeros,
}
