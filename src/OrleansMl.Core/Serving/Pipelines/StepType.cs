namespace OrleansMl.Core.Serving.Pipelines;

internal enum StepType
{
    /// <summary>Runs a model.</summary>
    Model,

    /// <summary>Runs models, cheapest first, until one is confident.</summary>
    Cascade,

    /// <summary>The weighted mean of its members.</summary>
    Average,

    /// <summary>The weighted majority vote of its members.</summary>
    Vote,

    /// <summary>Merges the rows of several values.</summary>
    Merge,

    /// <summary>Normalizes scores to probabilities.</summary>
    Softmax,

    /// <summary>The column with the largest number.</summary>
    Argmax,

    /// <summary>Compares a number with a threshold.</summary>
    Threshold,

    /// <summary>Multiplies by a factor and adds an offset.</summary>
    Scale,

    /// <summary>Selects columns.</summary>
    Select,

    /// <summary>Outputs the same value for every row.</summary>
    Constant,
}
