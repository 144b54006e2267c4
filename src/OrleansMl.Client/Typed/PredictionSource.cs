namespace OrleansMl.Client.Typed;

/// <summary>What made a prediction.</summary>
public enum PredictionSource
{
    /// <summary>A trained model.</summary>
    Model,

    /// <summary>The rule in the options of <c>AddModel</c>.</summary>
    Rule,
}
