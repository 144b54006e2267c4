namespace OrleansMl.Core.Explanations.Scores;

/// <summary>The scales on which SHAP values add up to a prediction.</summary>
public static class ShapScales
{
    /// <summary>The model's output as it is served; for a regression, the target's unit.</summary>
    public const string Output = "output";

    /// <summary>The probability of the explained class.</summary>
    public const string Probability = "probability";

    /// <summary>The log-odds of the explained class.</summary>
    public const string LogOdds = "log-odds";

    /// <summary>The raw score of the explained class, before the softmax.</summary>
    public const string Logit = "logit";

    /// <summary>The natural logarithm of the output, as in Poisson regression.</summary>
    public const string Logarithm = "log";
}
